import { processLimits } from './capacities.js';

/** A machine that is sold with 1 GB reports a little less, and has room for the usual sizes. */
const SMALL_BELOW_BYTES = 768 * 1024 ** 2;

/**
 * Whether Millrace and its embedded servers must trade speed for memory
 * (docs/design/start.md#small-memory).
 */
export const HAS_SMALL_MEMORY = processLimits().memoryBytes < SMALL_BELOW_BYTES;
