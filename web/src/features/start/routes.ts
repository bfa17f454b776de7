import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The start page. */
export const startRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/',
    validateSearch: textParams('range', 'plots'),
    component: lazyRouteComponent(() => import('./start-page'), 'StartPage'),
  }),
] as const;
