import { schemasState } from '#kafka/contracts/catalog.contracts.js';
import { newUid } from '#lib/entities/ids.js';
import type { SchemaState, TopicState } from '#model/topics/topic-state.js';
import { urlOf } from '#platform/application.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';

export interface PublishAnswer {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Record<string, unknown>;
}

export interface PublishOptions {
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly key?: string | null;
  readonly query?: string;
}

/** A process with only the ingest module. */
export class IngestApp extends ModuleApp {
  static async start(): Promise<IngestApp> {
    const bed = await testBed();
    return new IngestApp(await startModules(bed, ['ingest']), bed);
  }

  get port(): number {
    return Number(new URL(urlOf(this.app)).port);
  }

  async metrics(): Promise<string> {
    const headers = { authorization: `Bearer ${this.bed.adminKey}` };
    return (await fetch(`${urlOf(this.app)}/metrics`, { headers })).text();
  }

  /** Registers a schema, or its next version when `former` is given. */
  putSchema(
    topic: TopicState,
    type: string,
    schema: SchemaState['schema'],
    former?: SchemaState,
  ): SchemaState {
    const state: SchemaState = {
      uid: former?.uid ?? newUid(),
      topicUid: topic.uid,
      topic: topic.name,
      type,
      version: (former?.version ?? 0) + 1,
      compatibility: 'NONE',
      schema,
    };
    this.apply(schemasState, state.uid, state);
    return state;
  }

  /** Publishes a body without Content-Length. */
  async publishInChunks(topic: string, body: string): Promise<PublishAnswer> {
    return this.publish(topic, new Blob([body]).stream());
  }

  async publish(
    topic: string,
    body: string | Buffer | ReadableStream,
    options: PublishOptions = {},
  ): Promise<PublishAnswer> {
    const {
      type = 'application/json',
      headers = {},
      key = this.bed.adminKey,
      query = '',
    } = options;
    const url = `${urlOf(this.app)}/v1/topics/${topic}/events${query}`;
    const answer = await fetch(url, {
      method: 'POST',
      headers: {
        'content-type': type,
        ...(key === null ? {} : { authorization: `Bearer ${key}` }),
        ...headers,
      },
      body,
      ...(body instanceof ReadableStream ? { duplex: 'half' } : {}),
    } as RequestInit);
    const text = await answer.text();
    return {
      status: answer.status,
      headers: answer.headers,
      body: JSON.parse(text) as Record<string, unknown>,
    };
  }

  /** The topic's records as text. */
  async stored(topic: string) {
    const reader = this.log.read({ topic, partition: 0, offset: 0 });
    const records = [];
    for (;;) {
      const slice = await reader.next({ maxWaitMs: 0 });
      records.push(...slice.records);
      if (slice.nextOffset >= slice.endOffset) break;
    }
    await reader.close();
    return records.map(({ key, value, headers }) => ({
      key: key?.toString() ?? null,
      value: value?.toString() ?? null,
      headers: Object.fromEntries(headers.map((header) => [header.name, header.value.toString()])),
    }));
  }

  /** Also drops the database. */
  override async stop(): Promise<void> {
    await super.stop();
    await this.bed.database.drop();
  }
}
