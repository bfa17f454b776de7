/** The stats of a subscription whose events Millrace sends. */
import * as s from '#lib/json/schema.js';
import {
  healthFields,
  offlineFields,
  pendingCountsSchema,
  progressSchema,
  type Undelivered,
} from './delivery-shapes.js';
import { limitStatsFields } from './limit-stats.js';

/** A kind's stats with the count that the kit adds. */
export type Counted<Stats> = Stats & { readonly undelivered: Undelivered };

/** A subscription's progress, and the number of its pending records. */
export const deliveryStatsFields = {
  ...limitStatsFields,
  partitions: s.array(progressSchema),
  pending: pendingCountsSchema,
  running: s.integer('Deliveries whose request has been in flight for over a second.'),
  retrying: s.integer('Those that have failed, and wait for their next attempt.'),
  delayed: s.integer('Those that wait for the end of a debounce.'),
  maxPending: s.integer('Limit of pending records per process. Further events stay in the log.'),
  ...healthFields,
  nextAttemptAt: s.nullable(
    s.time(),
    'The next retry, or the next probe of an open breaker. Null: none is planned, or the webhook is not active.',
  ),
  ...offlineFields,
};
export type DeliveryStats = s.ObjectOf<typeof deliveryStatsFields>;
