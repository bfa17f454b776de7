import type { LinkProps } from '@tanstack/react-router';
import type { IconName } from '../../components';
import type { Scope } from '../session/session';

/** A main page. Without `scope`, every key may open it. */
export interface Page {
  to: LinkProps['to'] & string;
  label: string;
  icon: IconName;
  scope?: Scope;
}

/** The main pages in groups, for the navigation and the search. */
const PAGE_GROUPS: readonly { title?: string; pages: readonly Page[] }[] = [
  {
    pages: [
      { to: '/', label: 'Overview', icon: 'pulse' },
      { to: '/events', label: 'Events', icon: 'search' },
      { to: '/timelines', label: 'Timelines', icon: 'list', scope: 'manage' },
      { to: '/topics', label: 'Topics', icon: 'waves' },
      { to: '/queues', label: 'Queues', icon: 'layers', scope: 'manage' },
      { to: '/webhooks', label: 'Webhooks', icon: 'webhook', scope: 'manage' },
      { to: '/subscriptions', label: 'Subscriptions', icon: 'branches' },
      { to: '/tenants', label: 'Tenants', icon: 'users', scope: 'manage' },
    ],
  },
  {
    title: 'Automation',
    pages: [
      { to: '/sources', label: 'Sources', icon: 'inbound', scope: 'manage' },
      { to: '/schedules', label: 'Schedules', icon: 'clock', scope: 'manage' },
      { to: '/batch-jobs', label: 'Batch jobs', icon: 'box', scope: 'manage' },
    ],
  },
  {
    title: 'Administration',
    pages: [
      { to: '/keys', label: 'Keys', icon: 'key', scope: 'admin' },
      { to: '/audit', label: 'Audit log', icon: 'list', scope: 'manage' },
      { to: '/cluster', label: 'Cluster', icon: 'servers', scope: 'admin' },
    ],
  },
];

/** The groups with the pages that a key may open. */
export const pageGroupsFor = (can: (scope: Scope) => boolean): typeof PAGE_GROUPS =>
  PAGE_GROUPS.map(({ title, pages }) => ({
    title,
    pages: pages.filter(({ scope }) => !scope || can(scope)),
  })).filter(({ pages }) => pages.length > 0);
