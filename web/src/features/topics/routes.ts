import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

const listRoute = createRoute({
  getParentRoute: () => appRoute,
  path: '/topics',
  validateSearch: textParams('q', 'sort', 'cursor'),
  component: lazyRouteComponent(() => import('./topics-page'), 'TopicsPage'),
});

const topicRoute = createRoute({
  getParentRoute: () => appRoute,
  path: '/topics/$topic',
  component: lazyRouteComponent(() => import('./topic-page'), 'TopicPage'),
});

const getParentRoute = () => topicRoute;

/** The list of topics, and the views of one topic. */
export const topicRoutes = [
  listRoute,
  topicRoute.addChildren([
    createRoute({
      getParentRoute,
      path: '/',
      validateSearch: textParams('filter', 'key', 'keyBase64', 'event'),
      component: lazyRouteComponent(() => import('./tail/tail-view'), 'TailView'),
    }),
    createRoute({
      getParentRoute,
      path: 'search',
      validateSearch: textParams('q', 'tenant', 'type', 'from', 'to', 'filter', 'event'),
      component: lazyRouteComponent(() => import('../events/events-page'), 'EventSearch'),
    }),
    createRoute({
      getParentRoute,
      path: 'publish',
      component: lazyRouteComponent(() => import('./publish/publish-view'), 'PublishView'),
    }),
    createRoute({
      getParentRoute,
      path: 'scheduled',
      validateSearch: textParams('status', 'cursor'),
      component: lazyRouteComponent(() => import('./scheduled-view'), 'ScheduledView'),
    }),
    createRoute({
      getParentRoute,
      path: 'subscriptions',
      validateSearch: textParams('q', 'tenant', 'kind', 'health', 'sort', 'cursor', 'groups'),
      component: lazyRouteComponent(() => import('./subscriptions-view'), 'SubscriptionsView'),
    }),
    createRoute({
      getParentRoute,
      path: 'activity',
      validateSearch: textParams('range', 'plots'),
      component: lazyRouteComponent(() => import('./activity-view'), 'ActivityView'),
    }),
    createRoute({
      getParentRoute,
      path: 'types',
      validateSearch: textParams('q', 'type', 'version'),
      component: lazyRouteComponent(() => import('./types/types-view'), 'TypesView'),
    }),
    createRoute({
      getParentRoute,
      path: 'settings',
      validateSearch: textParams('setting'),
      component: lazyRouteComponent(() => import('./settings/settings-view'), 'SettingsView'),
    }),
  ]),
] as const;
