/** The header `Idempotency-Key` (draft-ietf-httpapi-idempotency-key-header), and events' keys. */
import { hash } from 'node:crypto';

import { errorClass } from '#lib/errors/millrace-error.js';
import { contentTypeOf, type CloudEvent } from '#model/events/cloud-event.js';
import { isContextExtension } from '#model/events/correlation.js';
import { eventErrorClass } from '#model/events/event.errors.js';

/** For how long a key is remembered. */
export const IDEMPOTENCY_SECONDS = 24 * 60 * 60;

const VALID_KEY = /^[ -~]{1,255}$/;
const FINGERPRINT_BYTES = 16;

/**
 * The header `Idempotency-Key` or an event's `idempotencyKey` is empty, has more than 255
 * characters, or is not ASCII. Or the request has the header together with such a member, or with
 * `partial=true`.
 * @remedy Send a UUID or another short text, either for the request or for each event.
 */
export class IdempotencyKeyInvalid extends eventErrorClass(
  'INGEST.IDEMPOTENCY_KEY_INVALID',
  'invalid',
) {}

/**
 * In the last 24 hours, or earlier in the batch, this idempotency key named other events or
 * parameters. This request has stored nothing; with `partial=true`, only this event is refused.
 * @remedy Repeat the first request unchanged, or use a new key for a new request.
 */
export class IdempotencyKeyReused extends errorClass(
  'INGEST.IDEMPOTENCY_KEY_REUSED',
  'unprocessable',
) {
  /** @param index of the event, if it makes a whole batch fail */
  constructor(index?: number) {
    super(
      'This idempotency key was already used with different content. Use a new key, or repeat the original request unchanged.',
      { index },
    );
  }
}

/** The key of a request or an event, and what that says. */
export interface Idempotency {
  readonly key: string;
  /** 16 bytes in hex. Equal for requests with the same events and parameters. */
  readonly fingerprint: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** The content that must be equal in each use of a key. */
interface Content {
  readonly query: Fields;
  /** As the request has them. */
  readonly events: readonly CloudEvent[];
  /** Those of the events that came without one; a repeat gets others. */
  readonly generatedIds: ReadonlySet<string>;
  /** For plain JSON, the id and the time are either in the query or generated. */
  readonly isPlain?: true;
  /** When events are due, by index, unless the query says it. */
  readonly times?: readonly (Fields | undefined)[];
}

/** Takes extensions, or query parameters. */
const withoutContext = (fields: Fields): readonly unknown[] =>
  Object.keys(fields)
    .filter((name) => !isContextExtension(name.replace(/^ext\./, '')))
    .sort()
    .map((name) => [name, fields[name]]);

/** Postgres keeps fingerprints across an upgrade, so the hashed bytes must not change. */
function fingerprintOf({ query, events, generatedIds, isPlain, times }: Content): string {
  const parts: Buffer[] = [];
  events.forEach((event, index) => {
    const { source, type, subject, dataschema, partitionkey, tenant } = event;
    const data = event.data?.bytes;
    const attributes = [
      isPlain ? [] : [generatedIds.has(event.id) ? null : event.id, event.time],
      [source, type, subject, dataschema, partitionkey, tenant, contentTypeOf(event)],
      withoutContext(event.extensions),
    ];
    if (times?.[index] !== undefined) attributes.push(withoutContext(times[index]));
    const start = index === 0 ? JSON.stringify(withoutContext(query)) : '';
    parts.push(Buffer.from(start + JSON.stringify([attributes, data?.length ?? 0])));
    if (data !== undefined) parts.push(data);
  });
  // For one small event, a copy costs much less than the object of `createHash`.
  return hash('sha256', Buffer.concat(parts), 'hex').slice(0, FINGERPRINT_BYTES * 2);
}

/**
 * Checks a key, and computes the fingerprint of what it names.
 * @throws IdempotencyKeyInvalid
 */
export function idempotencyOf(key: unknown, content: Content): Idempotency {
  if (typeof key !== 'string' || !VALID_KEY.test(key))
    throw new IdempotencyKeyInvalid('An idempotency key must have 1 to 255 ASCII characters.');
  return { key, fingerprint: fingerprintOf(content) };
}
