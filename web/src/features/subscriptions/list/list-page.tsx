import { getRouteApi, Link } from '@tanstack/react-router';
import { Icon, PageHeader } from '../../../components';
import { NeedsScope } from '../../session/needs-scope';
import { useRights } from '../use-rights';
import { SubscriptionList } from './subscription-list';

const route = getRouteApi('/app/subscriptions');

/** All subscriptions that the key sees. */
export function ListPage() {
  const { topic, kind, tenant } = route.useSearch();
  const create = useRights().creates && (
    <Link className="button primary" to="/new-subscription" search={{ topic, kind, tenant }}>
      <Icon name="plus" />
      New subscription
    </Link>
  );
  return (
    <>
      <PageHeader title="Subscriptions" actions={create} />
      <NeedsScope scope="manage">
        <SubscriptionList />
      </NeedsScope>
    </>
  );
}
