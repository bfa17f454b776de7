import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The search by message id, and one event with its fate. */
export const eventRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: 'events',
    validateSearch: textParams('messageId', 'topic', 'from', 'to'),
    component: lazyRouteComponent(() => import('./find-page'), 'FindPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: 'topics/$topic/events/$partition/$offset',
    validateSearch: textParams('match', 'subscription', 'cursor', 'others'),
    component: lazyRouteComponent(() => import('./event-page'), 'EventPage'),
  }),
] as const;
