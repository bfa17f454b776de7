import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../../app/root-route';
import { textParams } from '../../../lib/search-params';

/** The list of subscriptions. */
export const subscriptionListRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: 'subscriptions',
    validateSearch: textParams('q', 'topic', 'tenant', 'kind', 'health', 'sort', 'cursor'),
    component: lazyRouteComponent(() => import('./list-page'), 'ListPage'),
  }),
] as const;
