import { Link } from '@tanstack/react-router';
import { Icon } from '../components';

const PAGES = [
  { to: '/', label: 'Start', icon: 'pulse' },
  { to: '/topics', label: 'Topics', icon: 'waves' },
  { to: '/subscriptions', label: 'Subscriptions', icon: 'branches' },
  { to: '/events', label: 'Find', icon: 'search' },
  { to: '/cluster', label: 'Cluster', icon: 'servers' },
  { to: '/keys', label: 'Keys', icon: 'key' },
] as const;

/** The links to the main pages. */
export function Navigation() {
  return (
    <nav className="navigation" aria-label="Main">
      {PAGES.map(({ to, label, icon }) => (
        <Link key={to} to={to} activeOptions={{ exact: to === '/', includeSearch: false }}>
          <Icon name={icon} />
          {label}
        </Link>
      ))}
    </nav>
  );
}
