/** The header `Idempotency-Key` (draft-ietf-httpapi-idempotency-key-header). */
import { createHash } from 'node:crypto';

import { errorClass } from '#common/errors/millrace-error.js';
import { contentTypeOf, type CloudEvent } from '#common/events/cloud-event.js';
import { isEventFormat } from '#common/events/content-type.js';

/** For how long a key is remembered. */
export const IDEMPOTENCY_SECONDS = 24 * 60 * 60;

const VALID_KEY = /^[ -~]{1,255}$/;
const FINGERPRINT_BYTES = 16;
/** A retry has a trace of its own. Matches extensions, and their query parameters. */
const TRACE_FIELD = /^(?:ext\.)?trace(?:parent|state)$/;

/** The header `Idempotency-Key` is empty, too long, or not ASCII. */
export class IdempotencyKeyInvalid extends errorClass('INGEST.IDEMPOTENCY_KEY_INVALID', 'invalid') {
  constructor() {
    super('Idempotency-Key must have 1 to 255 ASCII characters.');
  }
}

/** An earlier request with this `Idempotency-Key` had other content. */
export class IdempotencyKeyReused extends errorClass(
  'INGEST.IDEMPOTENCY_KEY_REUSED',
  'unprocessable',
) {
  constructor() {
    super('An earlier request had this Idempotency-Key and other content. Use a new key.');
  }
}

/** The key of a request, and what the request says. */
export interface Idempotency {
  readonly key: string;
  /** 16 bytes in hex. Equal for requests with the same events and parameters. */
  readonly fingerprint: string;
}

type Fields = Readonly<Record<string, unknown>>;

interface Request {
  readonly headers: Fields;
  readonly query: Fields;
}

const withoutTrace = (fields: Fields): readonly unknown[] =>
  Object.keys(fields)
    .filter((name) => !TRACE_FIELD.test(name))
    .sort()
    .map((name) => [name, fields[name]]);

function fingerprintOf(
  { headers, query }: Request,
  events: readonly CloudEvent[],
  generatedIds: ReadonlySet<string>,
): string {
  // For plain JSON, the id and the time are either in the query or generated.
  const isPlain =
    headers['ce-specversion'] === undefined && !isEventFormat(String(headers['content-type']));
  const hash = createHash('sha256').update(JSON.stringify(withoutTrace(query)));
  for (const event of events) {
    const { source, type, subject, dataschema, partitionkey, tenant } = event;
    const data = event.data?.bytes ?? '';
    const attributes = [
      isPlain ? [] : [generatedIds.has(event.id) ? null : event.id, event.time],
      [source, type, subject, dataschema, partitionkey, tenant, contentTypeOf(event)],
      withoutTrace(event.extensions),
    ];
    hash.update(JSON.stringify([attributes, data.length])).update(data);
  }
  return hash.digest().toString('hex', 0, FINGERPRINT_BYTES);
}

/**
 * @param events as the request has them
 * @param generatedIds those of the events that came without one; a repeat gets others
 * @throws IdempotencyKeyInvalid
 */
export function idempotencyOf(
  request: Request,
  events: readonly CloudEvent[],
  generatedIds: ReadonlySet<string>,
): Idempotency {
  const key = request.headers['idempotency-key'];
  if (typeof key !== 'string' || !VALID_KEY.test(key)) throw new IdempotencyKeyInvalid();
  return { key, fingerprint: fingerprintOf(request, events, generatedIds) };
}
