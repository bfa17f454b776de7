import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useDebounced } from './use-debounced';
import { parseJson } from '../lib/json';

/**
 * Sends a request without effect whenever the typing pauses. The last result or error stays until
 * the next one arrives, so the page does not flicker.
 * @param name names the request in the cache
 * @param input undefined: there is nothing to send
 */
export function useDryRun<Input, Result>(
  name: string,
  input: Input | undefined,
  send: (input: Input, signal: AbortSignal) => Promise<Result>,
) {
  const typed = input && JSON.stringify(input);
  const settled = useDebounced(typed);
  const query = useQuery({
    queryKey: ['dry-run', name, settled],
    queryFn: ({ signal }): Promise<{ data?: Result; error?: unknown }> =>
      send(parseJson(settled as string) as Input, signal).then(
        (data) => ({ data }),
        (error: unknown) => ({ error }),
      ),
    enabled: Boolean(settled),
    placeholderData: keepPreviousData,
    // The key may contain credentials.
    gcTime: 0,
  });
  const { data, error } = (typed && query.data) || {};
  return { data, error, refetch: query.refetch, pending: typed !== settled || query.isFetching };
}
