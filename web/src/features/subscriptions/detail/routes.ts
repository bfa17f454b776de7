import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../../app/root-route';
import { textParams } from '../../../lib/search-params';

const subscriptionRoute = createRoute({
  getParentRoute: () => appRoute,
  path: 'subscriptions/$id',
  validateSearch: textParams('operation', 'cursor', 'delivery'),
  component: lazyRouteComponent(() => import('./subscription-page'), 'SubscriptionPage'),
});
const getParentRoute = () => subscriptionRoute;

/** The page of one subscription, with a route for each tab. */
export const subscriptionDetailRoutes = [
  subscriptionRoute.addChildren([
    createRoute({
      getParentRoute,
      path: '/',
      validateSearch: textParams('partitions', 'range', 'plots'),
      component: lazyRouteComponent(() => import('./overview/overview-tab'), 'OverviewTab'),
    }),
    createRoute({
      getParentRoute,
      path: 'deliveries',
      validateSearch: textParams(
        'status',
        'type',
        'eventId',
        'since',
        'until',
        'partition',
        'offset',
      ),
      component: lazyRouteComponent(() => import('./lists/deliveries-tab'), 'DeliveriesTab'),
    }),
    createRoute({
      getParentRoute,
      path: 'messages',
      validateSearch: textParams('state', 'type', 'tenant', 'key', 'status', 'event', 'letter'),
      component: lazyRouteComponent(() => import('./messages/messages-tab'), 'MessagesTab'),
    }),
    createRoute({
      getParentRoute,
      path: 'waiting',
      validateSearch: textParams('event', 'state'),
      component: lazyRouteComponent(() => import('./lists/waiting-tab'), 'WaitingTab'),
    }),
    createRoute({
      getParentRoute,
      path: 'dead-letters',
      validateSearch: textParams('letter'),
      component: lazyRouteComponent(() => import('./dead-letters/letters-tab'), 'LettersTab'),
    }),
    createRoute({
      getParentRoute,
      path: 'gaps',
      component: lazyRouteComponent(() => import('./lists/gaps-tab'), 'GapsTab'),
    }),
    createRoute({
      getParentRoute,
      path: 'files',
      component: lazyRouteComponent(() => import('./lists/files-tab'), 'FilesTab'),
    }),
  ]),
] as const;
