import type { StoredAt } from '#kafka/client/event-log.js';
import { toRecord } from '#model/events/codec/to-record.js';
import { EventData } from '#model/events/event-data.js';
// Imported here in one piece: Jest's loader cannot import two modules' graphs concurrently.
import '#modules/streams/streams.module.js';
import '#modules/subscriptions/subscriptions.module.js';
import { ModuleApp, startModules, type TestBed } from '../../support/module-app.js';

export { testBed, type TestBed } from '../../support/module-app.js';

/** An event to publish; missing attributes are filled in. */
export interface TestEvent {
  readonly id: string;
  readonly type?: string;
  readonly key?: string;
  readonly tenant?: string;
  readonly data?: EventData;
  readonly partition?: number;
}

/**
 * A process with only the modules subscriptions and streams. The test writes events directly into
 * the log.
 */
export class StreamsApp extends ModuleApp {
  static async start(bed: TestBed): Promise<StreamsApp> {
    return new StreamsApp(await startModules(bed, ['subscriptions', 'streams']), bed);
  }

  /** Stores events in one call, in order. */
  async publish(topic: string, events: readonly TestEvent[]): Promise<readonly StoredAt[]> {
    const records = events.map(({ id, type = 'test', key, tenant, data, partition }) => ({
      ...toRecord({
        specversion: '1.0',
        id,
        source: '/test',
        type,
        partitionkey: key,
        tenant,
        datacontenttype: data && 'application/json',
        data,
        extensions: {},
      }),
      partition,
    }));
    const stored = await this.log.publisher.publish(topic, records);
    return stored.map((position) => {
      if (position instanceof Error) throw position;
      return position;
    });
  }

  /** Numbered events, by default all in one partition. */
  publishNumbers(topic: string, from: number, to: number, partition = 0) {
    const events = Array.from({ length: to - from + 1 }, (_, index) => ({
      id: String(from + index),
      partition,
      data: EventData.json({ n: from + index }),
    }));
    return this.publish(topic, events);
  }
}
