import { Empty } from '../../../../components';
import { curl } from '../../../../lib/curl';
import { useSubscription } from '../use-subscription';

/** Says why a subscription has no attempts, and shows the request that causes one. */
export function NoAttempts({ isRecorded }: { isRecorded: boolean }) {
  const { topic, tenant } = useSubscription();
  if (!isRecorded)
    return (
      <Empty title="The attempt log is switched off.">
        This installation does not record attempts.
      </Empty>
    );
  const query = new URLSearchParams({ type: 'order.paid', ...(tenant && { tenant }) });
  const code = curl('POST', `/v1/topics/${topic}/events?${query}`, { id: 42 });
  return (
    <Empty title="No attempts are recorded." code={code}>
      Publish an event. Each attempt appears here a few seconds after it ends.
    </Empty>
  );
}
