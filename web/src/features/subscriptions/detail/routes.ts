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
const records = {
  getParentRoute,
  validateSearch: textParams(
    'state',
    'group',
    'type',
    'tenant',
    'key',
    'status',
    'event',
    'letter',
  ),
  component: lazyRouteComponent(() => import('./records/records-tab'), 'RecordsTab'),
};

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
      path: 'attempts',
      validateSearch: textParams(
        'status',
        'type',
        'eventId',
        'since',
        'until',
        'partition',
        'offset',
      ),
      component: lazyRouteComponent(() => import('./lists/attempts-tab'), 'AttemptsTab'),
    }),
    createRoute({ ...records, path: 'jobs' }),
    createRoute({ ...records, path: 'deliveries' }),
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
