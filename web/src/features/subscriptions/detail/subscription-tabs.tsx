import { Link } from '@tanstack/react-router';
import { Badge, Tabs } from '../../../components';
import { formatCount } from '../../../lib/format';
import { deadLettersOf } from './totals';
import { useStats, useSubscription } from './use-subscription';

/** The tabs that the subscription's kind has. They keep an operation's progress in view. */
export function SubscriptionTabs({ operation }: { operation?: string }) {
  const { id, kind } = useSubscription();
  const { data: stats } = useStats({ poll: true });
  const dead = stats ? deadLettersOf(stats) : 0;
  const link = { params: { id }, search: { operation }, resetScroll: false };
  return (
    <Tabs label="Views of the subscription">
      <Link to="/subscriptions/$id" {...link} activeOptions={{ exact: true, includeSearch: false }}>
        Overview
      </Link>
      {kind !== 'stream' && (
        <Link to="/subscriptions/$id/deliveries" {...link}>
          Deliveries
        </Link>
      )}
      {(kind === 'webhook' || kind === 'queue') && (
        <>
          <Link to={`/subscriptions/$id/${kind === 'queue' ? 'messages' : 'waiting'}`} {...link}>
            {kind === 'queue' ? 'Messages' : 'Waiting'}
          </Link>
          <Link to="/subscriptions/$id/dead-letters" {...link}>
            Dead letters {dead > 0 && <Badge tone="bad">{formatCount(dead)}</Badge>}
          </Link>
        </>
      )}
      {kind === 'batch' && (
        <Link to="/subscriptions/$id/files" {...link}>
          Files
        </Link>
      )}
      <Link to="/subscriptions/$id/gaps" {...link}>
        Gaps
      </Link>
    </Tabs>
  );
}
