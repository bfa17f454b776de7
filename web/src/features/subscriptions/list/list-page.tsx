import { Link, useSearch } from '@tanstack/react-router';
import { Icon, PageHeader } from '../../../components';
import { NeedsScope } from '../../session/needs-scope';
import { KINDS } from '../kinds';
import { useRights } from '../use-rights';
import { SubscriptionList } from './subscription-list';
import type { Scope } from './subscription-table';

function ListPage(scope: Pick<Scope, 'kind'>) {
  const { topic, kind, tenant } = { ...useSearch({ strict: false }), ...scope };
  const create = useRights().creates && (
    <Link className="button primary" to="/new-subscription" search={{ topic, kind, tenant }}>
      <Icon name="plus" />
      New {scope.kind ?? 'subscription'}
    </Link>
  );
  return (
    <>
      <PageHeader
        title={scope.kind ? `${KINDS[scope.kind].label}s` : 'Subscriptions'}
        actions={create}
      />
      <NeedsScope to="inspect">
        <SubscriptionList {...scope} />
      </NeedsScope>
    </>
  );
}

/** All subscriptions that the key sees. */
export const SubscriptionsPage = () => <ListPage />;

/** The queues among them. */
export const QueuesPage = () => <ListPage kind="queue" />;

/** The webhooks among them. */
export const WebhooksPage = () => <ListPage kind="webhook" />;
