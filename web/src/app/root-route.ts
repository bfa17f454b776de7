import { createRootRoute, createRoute, redirect } from '@tanstack/react-router';
import { queryClient } from '../api/query-client';
import { sessionQuery } from '../features/session/session';
import { Layout } from './layout';

/** The parent of pages that need no session. They render their own `main`. */
export const rootRoute = createRootRoute();

/** The parent of all other pages. Their route ids begin with `/app`. */
export const appRoute = createRoute({
  getParentRoute: () => rootRoute,
  id: 'app',
  beforeLoad: async ({ location }) => {
    const session = await queryClient.ensureQueryData(sessionQuery);
    if (!session) throw redirect({ to: '/login', search: { next: location.href } });
  },
  component: Layout,
});
