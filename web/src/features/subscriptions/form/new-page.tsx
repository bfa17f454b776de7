import { getRouteApi, Link, useNavigate } from '@tanstack/react-router';
import { Empty, PageHeader } from '../../../components';
import { KINDS } from '../kinds';
import { useRights } from '../use-rights';
import { newDraft, type Draft } from './model/draft';
import { NewSecret } from './new-secret';
import { SubscriptionForm } from './subscription-form';
import { useForm } from './use-form';

const route = getRouteApi('/app/new-subscription');

function NewForm() {
  const { topic, tenant, start, kind = '' } = route.useSearch();
  const navigate = useNavigate();
  const form = useForm(
    newDraft(Object.hasOwn(KINDS, kind) ? (kind as Draft['kind']) : 'webhook', {
      topic,
      tenant,
      start,
    }),
    ({ id, webhook }) => webhook ?? navigate({ to: '/subscriptions/$id', params: { id } }),
  );
  const created = form.save.data;
  if (created?.webhook) return <NewSecret id={created.id} />;
  return (
    <SubscriptionForm
      form={form}
      cancel={
        <Link className="button" to="/subscriptions">
          Cancel
        </Link>
      }
    />
  );
}

/** Creates a subscription. The URL may name its topic, tenant, kind and start. */
export function NewPage() {
  const { creates } = useRights();
  return (
    <>
      <PageHeader
        title="New subscription"
        crumbs={<Link to="/subscriptions">Subscriptions</Link>}
      />
      {creates ? (
        <NewForm />
      ) : (
        <Empty title="Your key is not allowed to create subscriptions.">
          It needs the scope manage and access to a topic.
        </Empty>
      )}
    </>
  );
}
