import { useQuery } from '@tanstack/react-query';
import { Link, useMatch } from '@tanstack/react-router';
import { Icon } from '../components';
import { pageGroupsFor } from '../features/search/pages';
import { useSession } from '../features/session/session';
import { subscriptionQuery } from '../features/subscriptions/queries';

/** The list that the open queue or webhook belongs to. Its page loads the subscription. */
function useListOfKind(): string | undefined {
  const match = useMatch({ from: '/app/subscriptions/$id', shouldThrow: false });
  const { data } = useQuery({ ...subscriptionQuery(match?.params.id ?? ''), enabled: false });
  return data?.kind === 'queue' || data?.kind === 'webhook' ? `/${data.kind}s` : undefined;
}

/** The links to the main pages. */
export function Navigation({ onNavigate }: { onNavigate: () => void }) {
  const list = useListOfKind();
  return (
    <nav className="navigation" aria-label="Main">
      {pageGroupsFor(useSession()).map(({ title, pages }) => (
        <div key={title ?? ''}>
          {title && <div className="navigation-title">{title}</div>}
          {pages.map(({ to, label, icon }) => (
            <Link
              key={to}
              to={to}
              activeOptions={{ exact: to === '/' || list !== undefined, includeSearch: false }}
              aria-current={to === list ? 'page' : undefined}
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
