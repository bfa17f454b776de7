import { HAS_SMALL_MEMORY } from '#lib/quota/small-memory.js';
import type { DeliveryLimits } from './delivery-engine.js';

const MIB = 1024 ** 2;

/** With small memory, a lane holds fewer bytes of events, and reads the others again later. */
export function withinMemory(limits: DeliveryLimits): DeliveryLimits {
  if (!HAS_SMALL_MEMORY) return limits;
  return { ...limits, lane: { ...limits.lane, maxWaitingBytes: 2 * MIB, catchUpBytes: MIB } };
}
