import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../../app/root-route';
import { textParams } from '../../../lib/search-params';

/** The pages that create and change a subscription. */
export const subscriptionFormRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: 'new-subscription',
    validateSearch: textParams('topic', 'kind', 'tenant', 'start'),
    component: lazyRouteComponent(() => import('./new-page'), 'NewPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: 'subscriptions/$id/edit',
    validateSearch: textParams('setting'),
    component: lazyRouteComponent(() => import('./edit-page'), 'EditPage'),
  }),
] as const;
