import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The page of schedules. */
export const scheduleRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/schedules',
    validateSearch: textParams('topic', 'cursor', 'schedule'),
    component: lazyRouteComponent(() => import('./schedules-page'), 'SchedulesPage'),
  }),
] as const;
