import { QueryClient } from '@tanstack/react-query';

/** The cache of responses. Nothing refreshes unasked, and a failure shows at once. */
export const queryClient = new QueryClient({
  defaultOptions: {
    // `always`: Millrace on localhost is reachable while the browser is offline.
    queries: { retry: false, refetchOnWindowFocus: false, networkMode: 'always' },
    mutations: { networkMode: 'always' },
  },
});
