/** The longest time for opening a connection, including DNS and TLS. With a proxy, for each step. */
export const connectTimeoutMs = 5_000;

/**
 * TCP probes a connection that has been silent for this long. That keeps a NAT from forgetting it,
 * and ends a connection that has been forgotten.
 */
export const keepAliveProbeMs = 30_000;

/**
 * How long one of several addresses is tried before the next one. Node then gives up the former
 * one, and its default of 250 ms is too short for a connection to the other side of the world.
 */
export const addressTimeoutMs = 1_500;
