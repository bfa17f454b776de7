import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../../app/root-route';
import { textParams } from '../../../lib/search-params';

const list = {
  getParentRoute: () => appRoute,
  validateSearch: textParams('q', 'topic', 'tenant', 'kind', 'health', 'sort', 'cursor'),
};
const load = () => import('./list-page');

/** The lists of all subscriptions, of queues and of webhooks. */
export const subscriptionListRoutes = [
  createRoute({
    ...list,
    path: 'subscriptions',
    component: lazyRouteComponent(load, 'SubscriptionsPage'),
  }),
  createRoute({ ...list, path: 'queues', component: lazyRouteComponent(load, 'QueuesPage') }),
  createRoute({ ...list, path: 'webhooks', component: lazyRouteComponent(load, 'WebhooksPage') }),
] as const;
