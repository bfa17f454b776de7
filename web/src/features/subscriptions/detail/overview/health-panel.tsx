import { Link } from '@tanstack/react-router';
import { Loaded, Notice, Panel, Stat, Stats, Time } from '../../../../components';
import { formatBytes, formatCount, formatSeconds } from '../../../../lib/format';
import { FaultView } from '../fault';
import { lagOf } from '../totals';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';
import { HealthNotices } from './health-notices';
import { findingsOf, type Finding } from './findings';

const LINKS = {
  attempts: 'See the attempts',
  waiting: 'See the waiting events',
  'dead-letters': 'See the dead letters',
};

function figuresOf(stats: SubscriptionStats): Record<string, number | string> {
  if ('backlog' in stats)
    return {
      Ready: stats.ready,
      ...(stats.isCaughtUp === undefined && { 'Not read yet': stats.unread }),
      Leased: stats.leased,
      'Held back': stats.delayed + stats.blocked,
      'Dead letters': stats.deadLetters,
      'Oldest message': stats.oldestAgeSeconds > 0 ? formatSeconds(stats.oldestAgeSeconds) : '–',
    };
  // A tenant's key gets no partitions.
  const lag = stats.partitions && { Lag: lagOf(stats) };
  if ('readers' in stats) {
    if (!stats.partitions) return { Readers: stats.readers };
    const leased = stats.partitions.filter((each) => each.leased).length;
    return {
      ...lag,
      Readers: stats.readers,
      'Leased partitions': `${leased} of ${stats.partitions.length}`,
    };
  }
  if ('written' in stats) {
    const { files, events, sizeBytes } = stats.written;
    return { ...lag, Files: files, 'Events in files': events, Size: formatBytes(sizeBytes) };
  }
  const { retrying, parked, deadLetters } = stats.pending;
  return { ...lag, Retrying: retrying, 'Behind their key': parked, 'Dead letters': deadLetters };
}

function FindingNotice({ tone, title, advice, tab }: Finding) {
  const { id } = useSubscription();
  const link = tab && (
    <Link className="button" to={`/subscriptions/$id/${tab}`} params={{ id }}>
      {LINKS[tab]}
    </Link>
  );
  return (
    <Notice tone={tone} title={title} action={link}>
      {advice}
    </Notice>
  );
}

function Diagnosis({ stats }: { stats: SubscriptionStats }) {
  const findings = findingsOf(useSubscription(), stats);
  return (
    <>
      {findings.map((each, index) => (
        <FindingNotice key={index} {...each} />
      ))}
      <Stats>
        {Object.entries(figuresOf(stats)).map(([label, value]) => (
          <Stat
            key={label}
            label={label}
            value={typeof value === 'number' ? formatCount(value) : value}
          />
        ))}
      </Stats>
      {'lastFailure' in stats && stats.lastFailure && (
        <details open={stats.failingSince !== null}>
          <summary>
            Last failure: <Time value={stats.lastFailure.at} relative />
          </summary>
          <FaultView fault={stats.lastFailure.error} />
        </details>
      )}
    </>
  );
}

/** Says in plain words whether the subscription is behind, and why. */
export function HealthPanel() {
  const subscription = useSubscription();
  const query = useStats();
  return (
    <Panel title="Health">
      <HealthNotices />
      {subscription.status !== 'broken' && (
        <Loaded query={query} what="the progress">
          {(stats) => <Diagnosis stats={stats} />}
        </Loaded>
      )}
    </Panel>
  );
}
