import { recordAt } from '#kafka/client/testing/log-record.js';
import { plainEvent } from '#model/events/cloud-event.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { EventData } from '#model/events/event-data.js';
import { selectEvents, type Decoder } from './select-events.js';

it('decodes records with large JSON in pieces, and only when these are needed', () => {
  const data = EventData.json('x'.repeat(600_000));
  let decoded = 0;
  const eventOf = (record: ReadRecord) => {
    decoded += 1;
    return { ...plainEvent(fromRecord(record)), data };
  };
  const decoder = { eventOf, errorOf: () => undefined } as unknown as Decoder;
  const records = [0, 1, 2, 3, 4, 5].map((offset) => recordAt(offset));
  const seen = [];
  for (const piece of selectEvents(records, decoder, (_, { offset }) => offset !== 1))
    seen.push([decoded, piece.records.length, piece.events.map(({ record }) => record.offset)]);
  expect(seen).toEqual([
    [3, 3, [0, 2]],
    [5, 2, [3, 4]],
    [6, 1, [5]],
  ]);
});
