import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The list of tenants, and the page of one. */
export const tenantRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/tenants',
    validateSearch: textParams('q', 'status', 'cursor'),
    component: lazyRouteComponent(() => import('./tenants-page'), 'TenantsPage'),
  }),
  createRoute({
    getParentRoute: () => appRoute,
    path: '/tenants/$id',
    validateSearch: textParams('q', 'kind', 'health', 'topic', 'sort', 'cursor', 'delivery'),
    component: lazyRouteComponent(() => import('./tenant-page'), 'TenantPage'),
  }),
] as const;
