import { ReadEvent } from '#engine/runtime/read-event.js';

/** The first event of a topic, as the engine loads it from a row for a retry. */
export const storedEvent = (topic: string, json: string): ReadEvent =>
  ReadEvent.at(
    { key: null, value: Buffer.from(json), headers: [], timestamp: 0 },
    { topic, topicId: topic, partition: 0, offset: 0 },
  );
