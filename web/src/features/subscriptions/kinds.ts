import type { IconName } from '../../components';
import { plural } from '../../lib/format';
import type { Subscription } from './queries';

/** The name, the purpose and the icon of each kind. */
export const KINDS: Record<Subscription['kind'], { label: string; hint: string; icon: IconName }> =
  {
    webhook: { label: 'Webhook', hint: 'Millrace sends events to a URL.', icon: 'webhook' },
    queue: { label: 'Queue', hint: 'Workers run each event as a job.', icon: 'layers' },
    stream: { label: 'Stream', hint: 'Readers get the events in order.', icon: 'waves' },
    batch: { label: 'Batch', hint: 'Millrace writes the events to files.', icon: 'file' },
  };

const JOBS = { one: 'job', many: 'jobs', One: 'Job', Many: 'Jobs' } as const;
const DELIVERIES = {
  one: 'delivery',
  many: 'deliveries',
  One: 'Delivery',
  Many: 'Deliveries',
} as const;

/** A queue has jobs, and a webhook deliveries. `many` is also the path of their tab. */
export const nounsOf = (kind: Subscription['kind']) => (kind === 'queue' ? JOBS : DELIVERIES);

/** "1 dead job", or "2 dead deliveries". */
export const deadText = (kind: Subscription['kind'], count: number): string =>
  plural(count, `dead ${nounsOf(kind).one}`, `dead ${nounsOf(kind).many}`);
