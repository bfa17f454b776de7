import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { rootRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The login page. `next` is the page to open afterwards. */
export const sessionRoutes = [
  createRoute({
    getParentRoute: () => rootRoute,
    path: '/login',
    validateSearch: textParams('next', 'reason'),
    component: lazyRouteComponent(() => import('./login-page'), 'LoginPage'),
  }),
] as const;
