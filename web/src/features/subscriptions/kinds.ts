import type { Subscription } from './queries';

/** The name and the purpose of each kind. */
export const KINDS: Record<Subscription['kind'], { label: string; hint: string }> = {
  webhook: { label: 'Webhook', hint: 'Millrace sends events to a URL.' },
  queue: { label: 'Queue', hint: 'Workers share the events.' },
  stream: { label: 'Stream', hint: 'Readers get the events in order.' },
  batch: { label: 'Batch', hint: 'Millrace writes the events to files.' },
};
