import type { Schemas } from '../../../../api/client';
import { Facts, JsonView, Panel, Time } from '../../../../components';
import { formatBytes, formatCount, formatSeconds, plural } from '../../../../lib/format';
import type { Subscription } from '../../queries';
import { useSubscription } from '../use-subscription';

const ORDER = { none: 'None', key: 'By key' };

const pauses = (seconds: number[]) => seconds.map(formatSeconds).join(', ');
const limits = ({ maxEvents, maxBytes, maxSeconds }: Schemas['WebhookBatchView']) =>
  `${plural(maxEvents, 'event')}, ${formatBytes(maxBytes)} or ${formatSeconds(maxSeconds)}`;

const webhookFacts = (webhook: Schemas['WebhookView'], tenant: string | null) => ({
  URL: <code>{webhook.url}</code>,
  Payload: webhook.payload,
  Order: ORDER[webhook.ordering],
  'Pauses before retries': pauses(webhook.retry.scheduleSeconds) || 'No retries',
  Timeout: formatSeconds(webhook.timeoutSeconds),
  'Concurrent requests': webhook.maxInFlight ?? 'Automatic',
  'Requests per second': webhook.maxPerSecond ?? 'No limit',
  'A batch closes at': webhook.batch && limits(webhook.batch),
  'Trace context': !webhook.batch && ((webhook.traceHeaders ?? !tenant) ? 'Sent' : 'Held back'),
  // Their values may be credentials.
  Headers: Object.keys(webhook.headers).join(', ') || null,
  'OAuth 2.0 tokens from': webhook.oauth2 && <code>{webhook.oauth2.tokenUrl}</code>,
  'Client certificate':
    webhook.clientCertificate &&
    `${webhook.clientCertificate.subject}, until ${webhook.clientCertificate.expiresAt.slice(0, 10)}`,
});

const queueFacts = (queue: Schemas['QueueView']) => ({
  Lease: formatSeconds(queue.leaseSeconds),
  'Deliveries per message': queue.maxDeliveries ?? 'No limit',
  Order: ORDER[queue.ordering],
  Delay: queue.delaySeconds > 0 && formatSeconds(queue.delaySeconds),
  'Pauses before retries': pauses(queue.backoffSeconds) || 'None',
  'Outstanding messages': formatCount(queue.maxOutstanding),
  'Messages per second': queue.maxPerSecond ?? 'No limit',
});

const batchFacts = ({ files, ...batch }: Schemas['BatchView']) => ({
  Destination: <code>{files.url}</code>,
  'S3 endpoint': files.s3?.endpoint,
  Region: files.s3?.region,
  Format: `${files.format}, ${files.compression}`,
  Folders: files.partitionBy !== 'none' && `One per ${files.partitionBy}`,
  'Complete folders': files.successMarker && 'Get a _SUCCESS file',
  'A file closes at': limits(batch),
});

function startOf(start: Subscription['start']) {
  if (typeof start === 'string') return start === 'latest' ? 'New events only' : 'The oldest event';
  return 'time' in start ? (
    <Time value={start.time} />
  ) : (
    <code>{JSON.stringify(start.offsets)}</code>
  );
}

/** The subscription's definition. */
export function SettingsPanel() {
  const { webhook, queue, batch, filter, start, recordHeaders, createdAt, tenant } =
    useSubscription();
  return (
    <Panel title="Settings">
      <div className="setting-list">
        {webhook && <Facts facts={webhookFacts(webhook, tenant)} />}
        {queue && <Facts facts={queueFacts(queue)} />}
        {batch && <Facts facts={batchFacts(batch)} />}
        <Facts
          facts={{
            Created: <Time value={createdAt} />,
            Start: startOf(start),
            'Kafka headers': recordHeaders.join(', ') || null,
            Filter: filter ? (
              <JsonView label="Filter" value={filter} />
            ) : (
              'None: every event matches'
            ),
          }}
        />
      </div>
    </Panel>
  );
}
