import { Link } from '@tanstack/react-router';
import { Icon } from '../components';
import { pageGroupsFor } from '../features/search/pages';
import { useSession } from '../features/session/session';

/** The links to the main pages. */
export function Navigation({ onNavigate }: { onNavigate: () => void }) {
  return (
    <nav className="navigation" aria-label="Main">
      {pageGroupsFor(useSession().can).map(({ title, pages }) => (
        <div key={title ?? ''}>
          {title && <div className="navigation-title">{title}</div>}
          {pages.map(({ to, label, icon }) => (
            <Link
              key={to}
              to={to}
              activeOptions={{ exact: to === '/', includeSearch: false }}
              onClick={onNavigate}
            >
              <Icon name={icon} />
              {label}
            </Link>
          ))}
        </div>
      ))}
    </nav>
  );
}
