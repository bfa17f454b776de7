/** Maximum number of bytes that are read of a response's body. */
export const responseBodyBytes = 64 * 1_024;

/** Maximum number of bytes that are read of a response's headers. */
export const responseHeaderBytes = 64 * 1_024;

/** How long to read a response without a length, if the receiver keeps the connection open. */
export const openEndedBodyMs = 1_000;

/** Maximum number of interim responses (1xx). */
export const interimResponses = 16;

/**
 * The longest time for which an idle connection stays open, whatever the receiver allows. Azure's
 * NAT forgets a silent connection after four minutes, and that of AWS after almost six.
 */
export const longestIdleConnectionMs = 230_000;

/**
 * How long an idle connection without TLS stays open if the receiver does not specify a time. A new
 * connection costs little, and an open one blocks all other clients of a single-threaded server.
 */
export const idlePlainConnectionMs = 4_000;

/**
 * Until a TLS connection closes, Node keeps up to two buffers as large as its largest request. So
 * for every this many bytes of that request, the connection takes one more slot (64 KiB) in the
 * budget of idle connections.
 */
export const bodyBytesPerSlot = 32 * 1_024;

/** An idle connection is closed this long before the time that the receiver has announced. */
export const keepAliveMarginMs = 1_000;

/** After this idle time, a NAT or a firewall may have dropped a connection without telling either end. */
export const longIdleMs = 10_000;

/**
 * How long a connection is reused. Then the receiver's certificate is checked again, and its load
 * balancer can choose another server.
 */
export const connectionLifetimeMs = 600_000;

/**
 * The first backoff between two renewals, which replace an origin's connections after a failure.
 * Each further renewal doubles it.
 */
export const firstRenewalBackoffMs = 250;

/** The longest backoff between two renewals. */
export const longestRenewalBackoffMs = 60_000;

/** After this time without a renewal, the backoff starts again at its first value. */
export const renewalMemoryMs = 300_000;

/** Maximum number of origins whose last renewal is remembered. */
export const renewedOrigins = 100_000;

/** How often the name of a connected receiver is resolved again. A lookup adds at most 3 s. */
export const nameCheckMs = 50_000;

/** How long a handshake is expected to take, until one with that origin has been measured. */
export const assumedHandshakeMs = 100;

/**
 * How long to remember that an origin closes its connections after one request. Each connection
 * that it closes like that restarts this time.
 */
export const shortLivedMs = 1_000;

/** Maximum number of client certificates that keep their TLS context and their connections. */
export const certificateGroups = 1_000;

/**
 * How long an origin gets a new connection for each request, after that has worked better than
 * reusing connections.
 */
export const singleConnectionsMs = 3_600_000;

/** Maximum number of origins that are remembered as needing a new connection for each request. */
export const singleConnectionOrigins = 1_000;
