import type { StateTable } from '#kafka/transport/state/state-table.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { indexOf, storedAt } from '#model/events/codec/event-view.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { frameOf, type SchemaId } from '#model/events/registry/frame.js';
import { isOpaque } from '#model/events/registry/opaque.js';
import { CustomerViews } from '#model/events/transform/customer-views.js';
import { usesRegistry, type TopicState } from '#model/topics/topic-state.js';
import { decodedEvent, type DecodeError, type RecordSchemas } from './decoded-event.js';
import { keyOf, type Schema, type SchemaCache } from './schema-cache.js';

/**
 * Readers limit their memory by the size of records. So a record keeps its JSON for certain only
 * if that is at most this many times as large.
 */
const KEPT_GROWTH = 8;
const KEPT_BYTES = 1_024;

/** A record's schemas, and its event once somebody has asked for it. */
interface Resolution extends RecordSchemas {
  /** The number of its ids that have no answer yet. */
  open: number;
  event: CloudEvent | WeakRef<CloudEvent> | undefined;
  error: DecodeError | undefined;
}

/** An id, and the parts of records that wait for it. */
interface Question {
  readonly id: SchemaId;
  /** The record of each part, and then others that name the id. */
  readonly records: ReadRecord[];
  readonly parts: [Resolution, keyof RecordSchemas][];
}

/** Gets each decoded record once. */
export type OnDecoded = (topic: string, error: DecodeError | undefined) => void;

const PARTS = ['key', 'value'] as const;
const noIds = { key: undefined, value: undefined };

/** Adds the subject that serializers use by default, Confluent's TopicNameStrategy. */
function idOf(record: ReadRecord, part: keyof RecordSchemas): SchemaId | undefined {
  const schema = frameOf(part, record[part], record.headers)?.schema;
  if (schema?.kind !== 'id') return schema;
  return { kind: 'id', id: schema.id, subject: `${record.topic}-${part}` };
}

function idsOf(
  record: ReadRecord,
  hasPlainKey: boolean,
): Record<keyof RecordSchemas, SchemaId | undefined> {
  if (isOpaque(record.headers)) return noIds;
  return { key: hasPlainKey ? undefined : idOf(record, 'key'), value: idOf(record, 'value') };
}

const resolutionOf = (key?: Schema, value?: Schema): Resolution => ({
  key,
  value,
  open: 0,
  event: undefined,
  error: undefined,
});

/**
 * Turns the records of topics with `"decode": "registry"` into events with JSON. A reader first
 * resolves its records, which may wait for the registry, and then reads them without waiting. A
 * resolved record keeps its schemas. `SchemaRegistryModule` provides one for the process.
 */
export class RecordDecoder {
  /** The step after decoding, for a reader that has a tenant. */
  readonly customers: CustomerViews;
  private readonly decoding = new Set<string>();
  /** They go on decoding, because their readers may end later, and must not get bytes meanwhile. */
  private readonly deleted = new Set<string>();
  /** Their keys have no schema, even if they begin like a frame. */
  private readonly plainKeys = new Set<string>();
  private readonly listeners = new Set<(topic: string) => void>();
  private readonly resolved = new WeakMap<ReadRecord, Resolution>();

  constructor(
    topics: Pick<StateTable<TopicState>, 'values' | 'onChange'>,
    private readonly cache: SchemaCache,
    private readonly onDecoded: OnDecoded = () => undefined,
  ) {
    this.customers = new CustomerViews(topics);
    const follow = (name: string): void => {
      // For a moment, a deleted topic and its successor may have the same name.
      const named = [...topics.values()].filter((topic) => topic.name === name);
      const decoded = this.decodes(name);
      const decodes = named.some(usesRegistry);
      if (named.some(({ decode }) => decode === 'registry-values')) this.plainKeys.add(name);
      else if (named.length > 0) this.plainKeys.delete(name);
      if (decodes) this.decoding.add(name);
      else if (this.decoding.delete(name)) cache.forget(name);
      if (named.length > 0) this.deleted.delete(name);
      else if (decoded) this.deleted.add(name);
      if (decoded !== this.decodes(name)) for (const listener of this.listeners) listener(name);
    };
    for (const topic of topics.values()) {
      if (usesRegistry(topic)) this.decoding.add(topic.name);
      if (topic.decode === 'registry-values') this.plainKeys.add(topic.name);
    }
    topics.onChange((_, state, previous) => {
      const topic = (state ?? previous)!;
      if (usesRegistry(topic) || this.decodes(topic.name)) follow(topic.name);
    });
  }

  /** The names of the catalog's topics that decode. */
  get topics(): ReadonlySet<string> {
    return this.decoding;
  }

  /** Whether a topic, by its name, uses the registry now. */
  decodes(topic: string): boolean {
    return this.decoding.has(topic) || this.deleted.has(topic);
  }

  /** Whether a topic also decodes its keys now. */
  decodesKeys(topic: string): boolean {
    return this.decodes(topic) && !this.plainKeys.has(topic);
  }

  /** Reports each topic for which `decodes` has changed. @returns a function that ends this */
  onChange(listener: (topic: string) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /**
   * Resolves records in order, as far as that needs no request.
   * @returns the index of the first record that needs the registry; -1: all are resolved
   */
  resolveCached(records: readonly ReadRecord[]): number {
    return records.findIndex((record) => !this.resolveFromCache(record));
  }

  /**
   * Resolves records of one topic. After a failure, some may be resolved.
   * @throws RegistryUnavailable, or the signal's reason
   */
  async resolve(records: readonly ReadRecord[], signal?: AbortSignal): Promise<void> {
    const questions = new Map<string, Question>();
    for (const record of records)
      if (!this.resolveFromCache(record)) this.addQuestions(questions, record);
    if (questions.size > 0) await this.ask(records[0]!.topic, questions, signal);
  }

  /**
   * Resolves a record for a reader that takes one at a time. The answers also hold for the records
   * ahead, so an unknown id costs one request for all. Their other ids neither delay nor fail it.
   * @param ahead records of the same topic that are read already
   * @throws RegistryUnavailable
   */
  async resolveNext(record: ReadRecord, ahead: readonly ReadRecord[]): Promise<void> {
    if (this.resolveFromCache(record)) return;
    const questions = new Map<string, Question>();
    this.addQuestions(questions, record);
    const hasPlainKey = this.plainKeys.has(record.topic);
    for (const other of ahead)
      for (const id of Object.values(idsOf(other, hasPlainKey)))
        if (id !== undefined) questions.get(keyOf(id))?.records.push(other);
    await this.ask(record.topic, questions);
  }

  /**
   * The event of a resolved record. It is decoded at the first call.
   * @throws Error if the record is not resolved, because bytes must not replace its JSON
   */
  eventOf(record: ReadRecord): CloudEvent {
    const resolution = this.resolved.get(record);
    if (resolution === undefined)
      throw new Error(`Offset ${record.offset} of ${record.topic} is not resolved.`);
    const { event } = resolution;
    return (event instanceof WeakRef ? event.deref() : event) ?? this.read(record, resolution);
  }

  /** Why a resolved record stays bytes. Unlike the extension, no producer can forge it. */
  errorOf(record: ReadRecord): DecodeError | undefined {
    if (this.resolved.get(record)?.event === undefined) this.eventOf(record);
    return this.resolved.get(record)!.error;
  }

  private ask(
    topic: string,
    questions: Map<string, Question>,
    signal?: AbortSignal,
  ): Promise<void> {
    const answer = ({ records, parts }: Question, schema: Schema): void => {
      for (const [index, [resolution, part]] of parts.entries()) {
        resolution[part] = schema;
        resolution.open -= 1;
        const record = records[index]!;
        if (resolution.open === 0 && !this.resolved.has(record))
          this.resolved.set(record, resolution);
      }
    };
    return this.cache.find(topic, [...questions.values()], answer, signal);
  }

  private read(record: ReadRecord, resolution: Resolution): CloudEvent {
    if (resolution.key === undefined && resolution.value === undefined)
      return (resolution.event = fromRecord(record));
    const { event, error } = decodedEvent(record, resolution);
    if (resolution.event === undefined) this.onDecoded(record.topic, error);
    const bytes = (event.data?.length ?? 0) + (storedAt(event, indexOf.partitionkey)?.length ?? 0);
    const isSmall = bytes <= KEPT_BYTES || bytes <= KEPT_GROWTH * (record.value?.length ?? 0);
    resolution.event = isSmall ? event : new WeakRef(event);
    resolution.error = error;
    return event;
  }

  private resolveFromCache(record: ReadRecord): boolean {
    if (this.resolved.has(record)) return true;
    const ids = idsOf(record, this.plainKeys.has(record.topic));
    const key = ids.key && this.cache.get(ids.key, record);
    const value = ids.value && this.cache.get(ids.value, record);
    if ((ids.key && !key) || (ids.value && !value)) return false;
    this.resolved.set(record, resolutionOf(key, value));
    return true;
  }

  private addQuestions(questions: Map<string, Question>, record: ReadRecord): void {
    const ids = idsOf(record, this.plainKeys.has(record.topic));
    const resolution = resolutionOf();
    for (const part of PARTS) {
      const id = ids[part];
      if (id === undefined) continue;
      const question = questions.getOrInsert(keyOf(id), { id, records: [], parts: [] });
      question.records.push(record);
      question.parts.push([resolution, part]);
      resolution.open += 1;
    }
  }
}
