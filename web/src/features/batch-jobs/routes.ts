import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The list of batch jobs, and the page of one. */
export const jobRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/batch-jobs',
    validateSearch: textParams('status', 'cursor'),
    component: lazyRouteComponent(() => import('./jobs-page'), 'JobsPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: '/batch-jobs/$id',
    validateSearch: textParams('status', 'cursor', 'files'),
    component: lazyRouteComponent(() => import('./job-page'), 'JobPage'),
  }),
] as const;
