import { eventAt, type StoredEvents } from '#kits/publishing/domain/stored-events.js';
import { CLOSE_BRACE, COMMA } from '#lib/json/json-bytes.js';
import { Fragment, JsonWriter } from '#lib/json/json-writer.js';
import { writeMessageId } from '#model/events/codec/write-event.js';

const ID = new Fragment('{"id":');
const MESSAGE_ID = new Fragment(',"messageId":"');
const TOPIC = new Fragment('","topic":');
const PARTITION = new Fragment(',"partition":');
const OFFSET = new Fragment(',"offset":');
const DUPLICATE = new Fragment(',"duplicate":true');

/**
 * The response to a publish request as JSON: a `PublishedEvent` for each event.
 * @param batch whether they stand in the list `events`; otherwise there is one
 */
export function writeResponse(
  { topic, accepted, positions }: StoredEvents,
  batch: boolean,
): Buffer {
  const out = new JsonWriter();
  if (batch) out.ascii('{"events":[');
  positions.forEach((position, index) => {
    const { partition, offset, duplicate } = position;
    const event = eventAt(position, accepted[index]!.event);
    if (index > 0) out.byte(COMMA);
    out.fragment(ID);
    out.string(event.id);
    out.fragment(MESSAGE_ID);
    writeMessageId(out, topic, event);
    out.fragment(TOPIC);
    out.string(topic);
    out.fragment(PARTITION);
    out.integer(partition);
    out.fragment(OFFSET);
    out.integer(offset);
    if (duplicate) out.fragment(DUPLICATE);
    out.byte(CLOSE_BRACE);
  });
  if (batch) out.ascii(']}');
  return out.take();
}
