/** A caller's own name for an event. The event is stored once for this name, its topic and tenant. */
export interface Deduplication {
  readonly key: string;
  /** For how long a repeat is dropped, from the first publication. */
  readonly windowSeconds: number;
  /** 16 bytes in hex. If set, a repeat with another fingerprint is refused. */
  readonly fingerprint?: string;
}
