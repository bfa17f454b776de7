import { Link } from '@tanstack/react-router';
import { Tabs } from '../../../components';
import { nounsOf } from '../kinds';
import { useSubscription } from './use-subscription';

/** The tabs that the subscription's kind has. They keep an operation's progress in view. */
export function SubscriptionTabs({ operation }: { operation?: string }) {
  const { id, kind } = useSubscription();
  const { many, Many } = nounsOf(kind);
  const link = { params: { id }, search: { operation }, resetScroll: false };
  return (
    <Tabs label="Views of the subscription">
      <Link to="/subscriptions/$id" {...link} activeOptions={{ exact: true, includeSearch: false }}>
        Overview
      </Link>
      {(kind === 'webhook' || kind === 'queue') && (
        <Link to={`/subscriptions/$id/${many}`} {...link}>
          {Many}
        </Link>
      )}
      {kind !== 'stream' && (
        <Link to="/subscriptions/$id/attempts" {...link}>
          Attempts
        </Link>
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
