import type { IconName } from '../../components';
import type { Subscription } from './queries';

/** The name, the purpose and the icon of each kind. */
export const KINDS: Record<Subscription['kind'], { label: string; hint: string; icon: IconName }> =
  {
    webhook: { label: 'Webhook', hint: 'Millrace sends events to a URL.', icon: 'webhook' },
    queue: { label: 'Queue', hint: 'Workers share the events.', icon: 'list' },
    stream: { label: 'Stream', hint: 'Readers get the events in order.', icon: 'waves' },
    batch: { label: 'Batch', hint: 'Millrace writes the events to files.', icon: 'file' },
  };
