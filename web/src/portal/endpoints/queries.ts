import type { ResponseOf } from '@millrace/client';
import { useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { api } from '../session';

/** A URL that receives events. */
export type Endpoint = ResponseOf<'GET', '/v1/portal/endpoints/{id}'>;

/** All endpoints of the customer, and how many it may have. */
export interface Endpoints {
  readonly all: readonly Endpoint[];
  readonly max: number;
}

/** How often a visible page asks for news. */
export const REFRESH_MS = 5_000;
const LARGEST_PAGE = 500;
const KEY = ['endpoints'];

async function readAll(cursor?: string): Promise<Endpoints> {
  const page = await api('GET', '/v1/portal/endpoints', { query: { limit: LARGEST_PAGE, cursor } });
  const rest = page.nextCursor ? (await readAll(page.nextCursor)).all : [];
  return { all: [...page.data, ...rest], max: page.maxEndpoints };
}

/** The customer's endpoints. One caller sets `refresh`, and keeps them fresh for all. */
export const useEndpoints = ({ refresh = false } = {}): UseQueryResult<Endpoints> =>
  useQuery({
    queryKey: KEY,
    queryFn: () => readAll(),
    staleTime: Infinity,
    refetchInterval: refresh && REFRESH_MS,
  });

/** The events that an endpoint has not got, and why. */
export type Progress = ResponseOf<'GET', '/v1/portal/endpoints/{id}/progress'>;

/** An endpoint's progress; none while it cannot be read. One caller on each page sets `refreshMs`. */
export function useProgress(id: string, refreshMs?: number) {
  const { data, error, refetch } = useQuery({
    queryKey: ['progress', id],
    queryFn: () => api('GET', '/v1/portal/endpoints/{id}/progress', { params: { id } }),
    refetchInterval: refreshMs,
  });
  return { data: error ? undefined : data, error, refetch };
}

/** Returns a function that shows the result of a write at once. Null: the endpoint is deleted. */
export function useShowChange(): (id: string, endpoint: Endpoint | null) => Promise<void> {
  const cache = useQueryClient();
  return async (id, endpoint) => {
    // A refresh that began before the write would bring the old state back.
    await cache.cancelQueries({ queryKey: KEY });
    cache.setQueryData<Endpoints>(KEY, (old) => {
      if (!old) return old;
      const all = new Map(old.all.map((each) => [each.id, each]));
      if (endpoint) all.set(id, endpoint);
      else all.delete(id);
      return { ...old, all: [...all.values()] };
    });
  };
}

/** An endpoint's name, or else its host. For places that also show the URL. */
export const shortTitleOf = ({ name, url }: Endpoint): string => name || new URL(url).host;

/** An endpoint's name, or else its URL without the scheme and the query, which may be secret. */
export const titleOf = ({ name, url }: Endpoint): string =>
  name || url.replace(/^https?:\/\//i, '').replace(/\/?(\?.*)?$/, '');
