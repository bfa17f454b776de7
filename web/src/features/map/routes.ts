import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The map of the system. Only this page loads the library that lays out graphs. */
export const mapRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/map',
    validateSearch: textParams('q', 'around', 'view'),
    component: lazyRouteComponent(() => import('./map-page'), 'MapPage'),
  }),
] as const;
