import { useNavigate, useSearch } from '@tanstack/react-router';

type Params = Record<string, string | undefined>;

/** Changes search parameters of this page. A list returns to its first page unless `cursor` is set. */
export function useSetParams(): (changes: Params, options?: { replace?: boolean }) => void {
  const navigate = useNavigate();
  return (changes, options) => {
    const search = (old: Params) => ({ ...old, cursor: undefined, ...changes });
    // The router knows the parameters' types only for a given route.
    void navigate({ to: '.', search: search as never, resetScroll: false, ...options });
  };
}

/** Like `useState`, for one search parameter. */
export function useParam(name: string): [string | undefined, (value?: string) => void] {
  const setParams = useSetParams();
  const params = useSearch({ strict: false }) as Params;
  return [params[name] || undefined, (value) => setParams({ [name]: value })];
}
