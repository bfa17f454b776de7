import { JsonWriter } from '#lib/json/json-writer.js';
import type { CloudEvent } from '../cloud-event.js';
import { writeEvent, type EventOptions } from '../codec/write-event.js';

/** The output of `writeEvent`, as text. */
export function writtenText(event: CloudEvent, options?: EventOptions): string {
  const out = new JsonWriter();
  writeEvent(out, event, options);
  return out.take().toString();
}
