import { failureView } from '#kits/auth/portal/failure.dto.js';
import * as s from '#lib/json/schema.js';
import { undeliveredSchema } from '#model/deliveries/delivery-shapes.js';
import type { Counted, DeliveryStats } from '#model/deliveries/delivery-stats.js';

/** The events that an endpoint has not got, and why. */
export const progressSchema = s.named('PortalProgressView', {
  waiting: undeliveredSchema,
  dead: s.integer('Events that have used up their attempts.'),
  nextAttemptAt: s.nullable(s.time(), 'Null: nothing has failed, or the endpoint is not active.'),
  failingSince: s.nullable(s.time(), 'The first failure since the last success.'),
  lastFailure: s.nullable(
    s.object({ message: s.string(), responseStatus: s.nullable(s.integer()) }),
  ),
});
export type ProgressView = s.Infer<typeof progressSchema>;

/** Shows a webhook's stats to its customer. */
export const progressView = ({ lastFailure, ...stats }: Counted<DeliveryStats>): ProgressView => ({
  waiting: stats.undelivered,
  dead: stats.pending.dead,
  nextAttemptAt: stats.nextAttemptAt,
  failingSince: stats.failingSince,
  lastFailure: lastFailure && {
    message: failureView(lastFailure.error, false)!.message,
    responseStatus: lastFailure.error.status ?? null,
  },
});
