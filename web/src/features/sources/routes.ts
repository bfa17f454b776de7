import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The list of sources, and the page of one. */
export const sourceRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/sources',
    validateSearch: textParams('topic', 'cursor'),
    component: lazyRouteComponent(() => import('./sources-page'), 'SourcesPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: '/sources/$id',
    validateSearch: textParams('cursor'),
    component: lazyRouteComponent(() => import('./source-page'), 'SourcePage'),
  }),
] as const;
