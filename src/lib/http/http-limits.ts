/** Limits that protect the server from slow or malicious clients. */
export interface HttpLimits {
  /** Largest body, unless a route sets its own limit. */
  readonly bodyLimitBytes: number;
  /** Maximum time from the start of a connection or request to the end of its headers. */
  readonly headersTimeoutMs: number;
  /** Maximum time to receive a whole request; then the server responds with 408 and disconnects. */
  readonly requestTimeoutMs: number;
  /** Maximum idle time of a connection between two requests. */
  readonly keepAliveTimeoutMs: number;
  /** Maximum time without traffic during a request; longer than any long poll. */
  readonly stallTimeoutMs: number;
  /** Interval for checking the timeouts above. */
  readonly checkIntervalMs: number;
}

/** With these limits, connections that send nothing end after at most 20 s. */
export const DEFAULT_HTTP_LIMITS: HttpLimits = {
  bodyLimitBytes: 1_048_576,
  headersTimeoutMs: 15_000,
  requestTimeoutMs: 30_000,
  keepAliveTimeoutMs: 65_000,
  stallTimeoutMs: 90_000,
  checkIntervalMs: 5_000,
};
