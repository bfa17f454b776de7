import { settledOffsets } from '#engine/core/settled-offsets.js';
import type { KafkaWork } from '#model/deliveries/member-shapes.js';
import type { LaneLeases } from './lane-leases.js';

/**
 * Moves a lane past the records that its group's members have handled on Kafka, without reading
 * them. The next checkpoint stores that, so they count as successes like any that a lane has passed.
 * Unlike a move it keeps the epoch, and costs no transaction of its own. It only goes forward, so a
 * report that arrives late does no harm.
 * @returns false if the report is outdated, or if only a move can end the lane's jobs or announce them
 */
export function passHandled(
  { owned, lane, taken, policy }: LaneLeases,
  { epoch, topicId, until, except }: NonNullable<KafkaWork['handled']>,
): boolean {
  const { position } = lane;
  if (epoch !== position.seek || topicId !== owned.owner.topicId || !owned.mayDeliver) return false;
  if (taken + lane.leases.ends.size > 0 || !lane.mayPass || policy().hasOutcomes) return false;
  const open = [...new Set(except)].sort((one, other) => one - other);
  const settled = settledOffsets(until, open);
  const offset = settled.except[0] ?? until;
  const lowest = position.lowestUnsettled ?? position.unreadFrom(owned.owner.liveOffset);
  if (offset < lowest || until < position.settledOffsets().until) return false;
  lane.pass(offset, settled);
  owned.progressed();
  return true;
}
