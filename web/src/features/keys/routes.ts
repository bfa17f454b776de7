import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The page of API keys. */
export const keyRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/keys',
    validateSearch: textParams('cursor', 'people', 'key'),
    component: lazyRouteComponent(() => import('./keys-page'), 'KeysPage'),
  }),
] as const;
