import { messageIdBytes } from '#common/events/message-id.js';
import { JsonWriter } from '#common/json/json-writer.js';
import type { StoredEvents } from './stored-events.js';

const CLOSE_BRACE = 0x7d;
const COMMA = 0x2c;
const ID = Buffer.from('{"id":');
const MESSAGE_ID = Buffer.from(',"messageId":"');
const OFFSET = Buffer.from(',"offset":');

/**
 * The response to a publish request as JSON: a `PublishedEvent` for each event.
 * @param batch whether they stand in the list `events`; otherwise there is one
 */
export function writeResponse(
  { topic, accepted, positions }: StoredEvents,
  batch: boolean,
): Buffer {
  const out = new JsonWriter();
  const afterMessageId = Buffer.from(`","topic":${JSON.stringify(topic)},"partition":`);
  if (batch) out.ascii('{"events":[');
  positions.forEach(({ partition, offset }, index) => {
    const { event } = accepted[index]!;
    if (index > 0) out.byte(COMMA);
    out.raw(ID);
    out.string(event.id);
    out.raw(MESSAGE_ID);
    out.raw(messageIdBytes(topic, event));
    out.raw(afterMessageId);
    out.integer(partition);
    out.raw(OFFSET);
    out.integer(offset);
    out.byte(CLOSE_BRACE);
  });
  if (batch) out.ascii(']}');
  return out.take();
}
