import { Link } from '@tanstack/react-router';
import { Icon } from '../components';
import { useSession } from '../features/session/session';

const PAGES = [
  { to: '/', label: 'Start', icon: 'pulse' },
  { to: '/topics', label: 'Topics', icon: 'waves' },
  { to: '/subscriptions', label: 'Subscriptions', icon: 'branches' },
  { to: '/events', label: 'Find', icon: 'search' },
] as const;

const INPUT_PAGES = [
  { to: '/schedules', label: 'Schedules', icon: 'clock' },
  { to: '/sources', label: 'Sources', icon: 'inbound' },
] as const;

const MANAGER_PAGES = [{ to: '/audit', label: 'Audit', icon: 'list' }] as const;

const ADMIN_PAGES = [
  { to: '/cluster', label: 'Cluster', icon: 'servers' },
  { to: '/keys', label: 'Keys', icon: 'key' },
] as const;

/** The links to the main pages. */
export function Navigation() {
  const session = useSession();
  const pages = [
    ...PAGES,
    ...(session.can('manage') ? INPUT_PAGES : []),
    ...(session.can('admin') ? ADMIN_PAGES : []),
    ...(session.can('manage') ? MANAGER_PAGES : []),
  ];
  return (
    <nav className="navigation" aria-label="Main">
      {pages.map(({ to, label, icon }) => (
        <Link key={to} to={to} activeOptions={{ exact: to === '/', includeSearch: false }}>
          <Icon name={icon} />
          {label}
        </Link>
      ))}
    </nav>
  );
}
