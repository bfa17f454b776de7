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
 * How long an idle connection without TLS stays open if the receiver does not specify it. A new one
 * costs little, and a kept one blocks all other clients of a server with a single thread.
 */
export const idlePlainConnectionMs = 4_000;

/**
 * Until a TLS connection closes, Node keeps up to two buffers as large as its largest request. So
 * each time this many bytes of that request take another 64 KiB place among the idle connections.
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

/** How long after a renewal of an origin's connections the next may follow. Each one doubles that. */
export const firstRenewalBackoffMs = 250;

/** The limit of that doubling. */
export const longestRenewalBackoffMs = 60_000;

/** After this time without a renewal, the pauses begin anew. */
export const renewalMemoryMs = 300_000;

/** Maximum number of origins whose last renewal is remembered. */
export const renewedOrigins = 100_000;

/** How often the name of a connected receiver is resolved again. A lookup adds at most 3 s. */
export const nameCheckMs = 50_000;

/** How long a handshake is expected to take, until one with that origin has been measured. */
export const assumedHandshakeMs = 100;

/** How long it is remembered that an origin closes its connections. Each one renews that. */
export const shortLivedMs = 1_000;

/** Maximum number of client certificates that keep their TLS context and their connections. */
export const certificateGroups = 1_000;

/** How long an origin gets a connection per request after that has proved better. */
export const singleConnectionsMs = 3_600_000;

/** Maximum number of such origins that are remembered. */
export const singleConnectionOrigins = 1_000;
