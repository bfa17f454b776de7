import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';

/** The page of the audit log. */
export const auditRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/audit',
    validateSearch: textParams('action', 'keyId', 'person', 'subject', 'cursor'),
    component: lazyRouteComponent(() => import('./audit-page'), 'AuditPage'),
  }),
] as const;
