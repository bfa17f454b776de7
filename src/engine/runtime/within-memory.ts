import { HAS_SMALL_MEMORY } from '#lib/quota/small-memory.js';
import type { DeliveryLimits } from './delivery-engine.js';

const MIB = 1024 ** 2;

/**
 * Lowers the limits if the process has little memory. Each lane then keeps fewer bytes of events in
 * memory, and reads the rest from the log again later.
 */
export function withinMemory(limits: DeliveryLimits): DeliveryLimits {
  if (!HAS_SMALL_MEMORY) return limits;
  return { ...limits, lane: { ...limits.lane, maxWaitingBytes: 2 * MIB, catchUpBytes: MIB } };
}
