import { checkJson, spaceEnd, stringEnd } from '#common/json/json-check.js';
import { JsonWriter } from '#common/json/json-writer.js';
import { RecordDoesNotFit } from './decoding.errors.js';

const SPACE = 0x20;
const QUOTE = 0x22;

/**
 * Decodes the payload of a JSON Schema serializer. It removes white space, so that a key has the
 * same text from each producer. It does not validate: the schema is not needed to read JSON.
 * @throws RecordDoesNotFit if the payload is not JSON
 */
export function decodeJson(payload: Buffer): Buffer {
  if (checkJson(payload) === 'invalid') throw new RecordDoesNotFit('The payload is not JSON.');
  const end = payload.length;
  const json = new JsonWriter();
  let copied = 0;
  for (let at = 0; at < end;) {
    const byte = payload[at]!;
    if (byte === QUOTE) at = stringEnd(payload, at, end);
    else if (byte > SPACE) at += 1;
    else {
      json.raw(payload, copied, at);
      copied = at = spaceEnd(payload, at, end);
    }
  }
  // A copy, because the payload would keep Kafka's whole response in memory.
  if (copied === 0) return Buffer.from(payload);
  json.raw(payload, copied, end);
  return json.take();
}
