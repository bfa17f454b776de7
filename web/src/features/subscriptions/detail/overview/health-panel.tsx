import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { Failure, Loaded, Panel, Time } from '../../../../components';
import { formatTime } from '../../../../lib/format';
import { Message } from '../../../labels/message';
import { HEALTH, LosesAt, lossText } from '../../health';
import { nounsOf } from '../../kinds';
import { FaultText } from '../fault';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';
import { useBlockingJobs } from './blocking-jobs';
import { findingsOf, type Finding } from './findings';

const FIX_AND_RESUME = 'Fix the receiver or change the URL, then resume it.';
const ADVICE: Record<string, string> = {
  requested: 'Delivery continues once it is resumed.',
  gone: FIX_AND_RESUME,
  failing: FIX_AND_RESUME,
  'topic-deleted': 'It can no longer receive events. Delete it, and create another subscription.',
};

function Line(line: Omit<Finding, 'advice'> & { advice: ReactNode }) {
  const { tone, title, advice, tab, state } = line;
  const { id, kind, topic, currentTopics = [topic] } = useSubscription();
  const onlyTopic = currentTopics.length === 1 ? currentTopics[0] : undefined;
  return (
    <li className={`tone-${tone}`}>
      <div>
        <strong>{title}</strong>{' '}
        <span className="muted">
          {typeof advice === 'string' ? (
            <Message text={advice} kind={kind} topic={onlyTopic} />
          ) : (
            advice
          )}
        </span>
      </div>
      {tab && (
        <Link to={`/subscriptions/$id/${tab}`} params={{ id }} search={{ state }}>
          See the {state} {tab}
        </Link>
      )}
    </li>
  );
}

/** What Millrace itself has assessed. It is known even if the module that delivers is away. */
function Assessed({ stats }: { stats?: SubscriptionStats | null }) {
  const { kind, health } = useSubscription();
  const {
    state,
    reason,
    message,
    since,
    losesAt,
    lastGap,
    certificateExpiresAt,
    storageWarning,
    orderWarning,
    matchWarning,
  } = health;
  // The findings say the same, with more advice.
  const isTold =
    state === 'failing' && !losesAt && stats && 'failingSince' in stats && stats.failingSince;
  return (
    <>
      {state !== 'healthy' && !isTold && (
        <Line
          tone={HEALTH[state].tone}
          title={`It has been ${state} since ${formatTime(since)}.`}
          advice={
            <>
              <Message text={message ?? ''} kind={kind} />{' '}
              {state !== 'failing' && ADVICE[reason ?? '']} {losesAt && <LosesAt time={losesAt} />}
            </>
          }
        />
      )}
      {certificateExpiresAt && (
        <Line
          tone="warn"
          title={`Its client certificate is valid only until ${formatTime(certificateExpiresAt)}.`}
          advice="After that time, every attempt fails. Give it a new certificate."
        />
      )}
      {storageWarning && storageWarning !== message && (
        <Line
          tone="warn"
          title="It is running out of space."
          advice={storageWarning}
          tab={nounsOf(kind).many}
          state="dead"
        />
      )}
      {orderWarning && (
        <Line tone="warn" title="Some events have no order." advice={orderWarning} />
      )}
      {matchWarning && (
        <Line tone="warn" title="It misses plain Kafka records." advice={matchWarning} />
      )}
      {lastGap && (
        <Line
          tone="warn"
          title="It has lost events."
          tab="gaps"
          advice={
            <>
              {lossText(lastGap)}, <Time value={lastGap.at} relative />.
            </>
          }
        />
      )}
    </>
  );
}

/** The failure that still stops delivery. */
function LastFailure({ stats }: { stats: SubscriptionStats }) {
  const isDisabled = useSubscription().status === 'disabled';
  if (!('lastFailure' in stats) || !stats.lastFailure) return null;
  if (!stats.failingSince && !isDisabled) return null;
  const { at, error } = stats.lastFailure;
  return (
    <Line
      tone="neutral"
      title="Last failure:"
      advice={
        <>
          <Time value={at} relative />. <FaultText {...error} />
          {error.answer && <code className="truncate">{error.answer}</code>}
        </>
      }
    />
  );
}

/** Says in plain words whether the subscription is behind, and why. */
export function HealthPanel() {
  const subscription = useSubscription();
  const query = useStats();
  const stats = subscription.status === 'broken' ? null : query.data;
  const blocking = useBlockingJobs();
  return (
    <Panel title="Health">
      <ul className="findings">
        <Assessed stats={stats} />
        {stats &&
          [...blocking.findings, ...findingsOf(subscription, stats)].map((each, index) => (
            <Line key={index} {...each} />
          ))}
        {stats && 'nextAttemptAt' in stats && stats.nextAttemptAt && (
          <Line
            tone="neutral"
            title="Next attempt:"
            advice={<Time relative planned value={stats.nextAttemptAt} />}
          />
        )}
        {stats && <LastFailure stats={stats} />}
      </ul>
      <Failure error={blocking.error} title="Could not load the retrying jobs." />
      {stats !== null && <Loaded query={query} what="the progress" />}
    </Panel>
  );
}
