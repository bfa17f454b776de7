import { Link } from '@tanstack/react-router';
import type { Schemas } from '../../../../api/client';
import { Facts, Id, JsonView, Panel, Section, Time, TopicLink } from '../../../../components';
import { formatBytes, formatCount, formatSeconds, plural } from '../../../../lib/format';
import { GroupLink } from '../../../groups/group';
import { useSession } from '../../../session/session';
import { TenantLink } from '../../../tenants/tenant-access';
import type { Subscription } from '../../queries';
import { useSubscription } from '../use-subscription';

const ORDER = {
  none: 'None',
  key: 'By key',
  partition: 'By partition',
  'key-or-partition': 'By key, or else by partition',
};

/** It only protects Millrace's memory. Nobody has chosen it as a limit. */
const DEFAULT_CONCURRENCY = 20_000;

const pauses = (seconds: number[]) => seconds.map(formatSeconds).join(', ');
const perSecond = (limit: number | null) => (limit === null ? 'None' : `${limit} per second`);
const limits = ({ maxEvents, maxBytes, maxSeconds }: Schemas['WebhookBatchView']) =>
  `${plural(maxEvents, 'event')}, ${formatBytes(maxBytes)} or ${formatSeconds(maxSeconds)}`;

const groupLimit = ({ concurrency, maxPerSecond }: Schemas['GroupLimitView']) =>
  [concurrency && `${concurrency} at once`, maxPerSecond && perSecond(maxPerSecond)]
    .filter(Boolean)
    .join(', ');

const flowFacts = ({ perTenant, perKey, debounce }: Schemas['QueueView' | 'WebhookView']) => ({
  'Each tenant': perTenant && groupLimit(perTenant),
  'Each key': perKey && groupLimit(perKey),
  ...(debounce && {
    Order: ORDER.key,
    Debounce: `${formatSeconds(debounce.seconds)}, at most ${formatSeconds(debounce.maxSeconds)}`,
  }),
});

const retryFacts = ({
  maxAttempts,
  backoffSeconds,
}: Omit<Schemas['QueueRetryView'], 'maxLostLeases'>) => ({
  'Max attempts': maxAttempts ?? 'No limit',
  'Retries after':
    maxAttempts === 1
      ? 'No retries'
      : pauses(backoffSeconds.slice(0, (maxAttempts ?? Infinity) - 1)) || 'No backoff',
});

const webhookFacts = (webhook: Schemas['WebhookView'], tenant: string | null) => ({
  Payload: webhook.payload,
  Order: ORDER[webhook.ordering],
  ...retryFacts(webhook.retry),
  Timeout: formatSeconds(webhook.timeoutSeconds),
  Concurrency: webhook.concurrency ?? 'Automatic',
  'Rate limit': perSecond(webhook.maxPerSecond),
  ...flowFacts(webhook),
  'A batch closes at': webhook.batch && limits(webhook.batch),
  'Trace context': (webhook.traceHeaders ?? !tenant) ? 'Sent' : 'Not sent',
  // Their values may be credentials.
  Headers: Object.keys(webhook.headers).join(', ') || null,
  'OAuth 2.0': webhook.oauth2 && <code>{webhook.oauth2.tokenUrl}</code>,
  'Client certificate':
    webhook.clientCertificate &&
    `${webhook.clientCertificate.subject}, until ${webhook.clientCertificate.expiresAt.slice(0, 10)}`,
});

const queueFacts = (queue: Schemas['QueueView']) => ({
  Lease: formatSeconds(queue.leaseSeconds),
  ...retryFacts(queue.retry),
  'Max lost leases': queue.retry.maxLostLeases ?? 'They count as attempts',
  'Circuit breaker': queue.breakerThreshold && `After ${queue.breakerThreshold} failed jobs`,
  'Dead-letter topic': queue.deadLetterTopic,
  'Outcome topic': queue.outcomeTopic,
  Order: ORDER[queue.ordering],
  Delay: queue.delaySeconds > 0 && formatSeconds(queue.delaySeconds),
  Concurrency:
    queue.concurrency === DEFAULT_CONCURRENCY
      ? 'Up to its workers'
      : formatCount(queue.concurrency),
  'Rate limit': perSecond(queue.maxPerSecond),
  ...flowFacts(queue),
  Priorities: queue.priorities && 'High, normal and low',
  'Consumer group': queue.consumerGroup && <GroupLink id={queue.consumerGroup} />,
  Payload: queue.payload === 'record' && 'The whole Kafka record',
  'Results kept for': queue.resultSeconds && formatSeconds(queue.resultSeconds),
});

const batchFacts = ({ files, ...batch }: Schemas['BatchView']) => ({
  'S3 endpoint': files.s3?.endpoint,
  Region: files.s3?.region,
  Format: `${files.format}, ${files.compression}`,
  Folders: files.partitionBy !== 'none' && `One per ${files.partitionBy}`,
  'Complete folders': files.successMarker && 'Get a _SUCCESS file',
  'A file closes at': limits(batch),
});

function startOf(start: Subscription['start']) {
  if (typeof start === 'string') return start === 'latest' ? 'New events only' : 'The oldest event';
  if ('time' in start) return <Time value={start.time} />;
  if ('group' in start) return `At the offsets of the group ${start.group}`;
  const offsets = Object.entries(start.offsets).map(([partition, at]) => `${partition}:${at}`);
  return `At the offsets ${offsets.join(', ')}`;
}

/** The subscription's definition. */
export function SettingsPanel() {
  const { id, topic, tenant, allTenants, status, filter, webhook, queue, batch, ...more } =
    useSubscription();
  const isBroken = status === 'broken';
  const { can, readsTopic } = useSession();
  const isLinked = readsTopic(topic) && !isBroken;
  const edit = !isBroken && can('manage') && (
    <Link className="button small" to="/subscriptions/$id/edit" params={{ id }}>
      Edit
    </Link>
  );
  return (
    <Panel title="Settings" actions={edit}>
      <Facts
        facts={{
          Id: <Id value={id} />,
          Topic: !more.topics && (isLinked ? <TopicLink topic={topic} /> : topic),
          [more.topics === 'portal' ? 'Topics of the portal' : 'Topics']:
            more.currentTopics?.join(', '),
          Tenant: tenant ? <TenantLink id={tenant} /> : allTenants && 'All tenants',
          Filter: !filter && 'None',
          ...(webhook && webhookFacts(webhook, tenant)),
          ...(queue && queueFacts(queue)),
          ...(batch && batchFacts(batch)),
          'Dead letters kept for':
            more.deadLetterRetentionSeconds && formatSeconds(more.deadLetterRetentionSeconds),
          Decoding: more.raw && 'None: raw bytes',
          'Kafka headers': more.recordHeaders.join(', ') || null,
          Start: queue?.consumerGroup ? "At the group's offsets" : startOf(more.start),
          Created: <Time value={more.createdAt} />,
        }}
      />
      {filter && (
        <Section title="Filter">
          <JsonView label="Filter" value={filter} />
        </Section>
      )}
      {more.transform && (
        <Section title="Transform">
          <JsonView label="Transform" value={more.transform} />
        </Section>
      )}
    </Panel>
  );
}
