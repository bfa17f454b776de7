/** Maximum number of bytes that are read of a response's body. */
export const responseBodyBytes = 64 * 1_024;

/** Maximum number of bytes that are read of a response's headers. */
export const responseHeaderBytes = 64 * 1_024;

/** How long to read a response without a length, if the receiver keeps the connection open. */
export const openEndedBodyMs = 1_000;

/** Maximum number of interim responses (1xx). */
export const interimResponses = 16;

/** How long an idle connection stays open if the receiver does not specify it. */
export const idleConnectionMs = 4_000;

/** The longest time for which an idle connection stays open, whatever the receiver specifies. */
export const longestIdleConnectionMs = 30_000;

/**
 * How long a connection is reused. Then the name is resolved again: otherwise a busy receiver that
 * has moved would keep getting its events at the former address.
 */
export const connectionLifetimeMs = 60_000;

/** Maximum number of client certificates that keep their TLS context and their connections. */
export const certificateGroups = 1_000;

/** How long an origin gets a connection per request after that has proved better. */
export const singleConnectionsMs = 3_600_000;

/** Maximum number of such origins that are remembered. */
export const singleConnectionOrigins = 1_000;
