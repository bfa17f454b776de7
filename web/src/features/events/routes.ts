import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The search for events, one event with its deliveries, and timelines. */
export const eventRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: 'events',
    validateSearch: textParams('q', 'tenant', 'type', 'topic', 'from', 'to', 'filter', 'event'),
    component: lazyRouteComponent(() => import('./events-page'), 'EventsPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: 'topics/$topic/events/$partition/$offset',
    validateSearch: textParams('match', 'subscription', 'cursor', 'others'),
    component: lazyRouteComponent(() => import('./event-page'), 'EventPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: 'timelines',
    validateSearch: textParams('id', 'tenant', 'view', 'from', 'cursor', 'event'),
    component: lazyRouteComponent(() => import('./timeline-page'), 'TimelinePage'),
  }),
] as const;
