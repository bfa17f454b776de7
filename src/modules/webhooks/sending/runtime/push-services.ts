import type { SubscriberServices } from '#engine/runtime/subscriber.js';
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { AcceptQueue } from '#lib/http/accept-queue.js';
import type { Quota } from '#lib/quota/quota.js';
import type { Retention } from '../core/expiring-events.js';
import type { Admission } from './admission.js';
import type { Handshakes } from './handshakes.js';
import type { DeliveryListener, DeliveryTargets } from './ports.js';
import type { ShareQueues } from './share-queues.js';
import type { SlotLeases } from './shared-slots.js';

/** The webhook subscribers of a process share these services. */
export interface PushServices extends SubscriberServices {
  readonly targets: DeliveryTargets;
  readonly listener: DeliveryListener;
  readonly countsOf: (topic: string) => DeliveryCounts;
  /** Running attempts of all subscribers. */
  readonly attempts: Quota;
  /** Counts only the attempts above each subscriber's initial concurrency limit. */
  readonly extraAttempts: Quota;
  readonly shareQueues: ShareQueues;
  readonly admission: Admission;
  readonly handshakes: Handshakes;
  readonly slots: SlotLeases;
  readonly accepts: Pick<AcceptQueue, 'pause'>;
  /** The space for the stored failures of all webhooks. */
  readonly failureBytes: number;
  readonly retentionOf: (topicUid: string) => Retention;
}
