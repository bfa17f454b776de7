/** How a delivery kind reports that it has stopped. */
import * as s from '#lib/json/schema.js';

/** Why a subscription delivers nothing although events wait. */
export const stallReasons = [
  'no-reader',
  'no-progress',
  'partition-offline',
  'registry-unavailable',
  'too-many-pending',
  'too-many-failures',
  'too-many-leased',
  'too-many-waiting',
  'key-blocked',
  'storage-full',
  'outcomes-unsent',
] as const;
export type StallReason = (typeof stallReasons)[number];

/** A subscription delivers nothing from at least one partition, although events wait there. */
export const stallSchema = s.object({
  reason: s.choice(stallReasons),
  message: s.string('What has stopped, and how to end it. It quotes nothing from an event.'),
  since: s.time(),
});
export type Stall = s.Infer<typeof stallSchema>;
