/** What goes into a source's receiver, and what comes out. */
import type { PlainEvent } from '#model/events/cloud-event.js';
import type { Reason } from './source-activity.js';
import type { PathOption } from './source-settings.js';

/** A request to a source, as it came. */
export interface InboundRequest {
  /** In upper case. */
  readonly method: string;
  /** The text after the first `?`, not decoded; empty without one. It may hold a token. */
  readonly query: string;
  /** With names in lower case, as Node gives them. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Empty if there is none. */
  readonly body: Buffer;
}

/** An HTTP response in the form that a provider wants. */
export interface ProviderResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** A request that is not shown to come from the provider. */
export interface Refused {
  readonly outcome: 'refused';
  readonly reason: Reason;
  /** For the source's owner, not for the sender. It has no secret and no text of the request. */
  readonly detail: string;
}

/** A provider's test of the URL. There is nothing to store. */
export interface Handshake {
  readonly outcome: 'handshake';
  /** False if the provider does not sign it: anybody may have sent it. */
  readonly isVerified: boolean;
  readonly response: ProviderResponse;
}

/** A verified event. */
export interface Verified {
  readonly outcome: 'event';
  /** Valid, and without `tenant` and `time`. */
  readonly event: PlainEvent;
  /** The same for the provider's retries. It counts within one source. Undefined without an id. */
  readonly deduplicationKey: string | undefined;
  /** The options that the source sets, and that have found no value in this request. */
  readonly notFound: readonly PathOption[];
  /** The answer once the event is stored, and to a repeat. */
  readonly response: ProviderResponse;
}

export type Reception = Verified | Handshake | Refused;

/** Verifies and reads a request. It throws for no input. */
export type Receiver = (request: InboundRequest, nowMs: number) => Reception;

/** A refusal. */
export const refused = (reason: Reason, detail: string): Refused => ({
  outcome: 'refused',
  reason,
  detail,
});

/** Checks that a request comes from the provider. Returns the refusal, or undefined. */
export type Verifier = (request: InboundRequest, nowMs: number) => Refused | undefined;

/** A header's value, with one character for each byte; undefined if it is missing or empty. */
export const headerOf = ({ headers }: InboundRequest, name: string): string | undefined => {
  const value = Object.hasOwn(headers, name) ? headers[name] : undefined;
  return (typeof value === 'object' ? value.join(', ') : value) || undefined;
};
