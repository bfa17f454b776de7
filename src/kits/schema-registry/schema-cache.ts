import { LRUCache } from 'lru-cache';

import { Semaphore } from '#lib/async/semaphore.js';
import { sleep, unlessAborted } from '#lib/async/wait.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { Allowance } from '#lib/quota/allowance.js';
import type { ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { SchemaId } from '#model/events/registry/frame.js';
import type { Decode } from '#model/events/registry/registered-schema.js';
import type { NoSchema } from './fetch-schema.js';
import { RegistryUnavailable } from './registry.errors.js';

/** The answer for one id. */
export type Schema = { readonly decode: Decode; readonly size: number } | NoSchema;

/** Where a record is, and when it was written. */
export type RecordPosition = Pick<ReadRecord, 'topicId' | 'partition' | 'offset' | 'timestamp'>;

/** An id, and the records of one topic that name it. */
export interface Wanted {
  readonly id: SchemaId;
  readonly records: readonly RecordPosition[];
}

/** The limits of a cache. */
export const CACHE_LIMITS = {
  schemas: 2_000,
  /** Characters of all schemas. */
  size: 32 * 1024 * 1024,
  misses: 10_000,
  /** How long a miss answers for the records that it covers. */
  missMs: 60_000,
  /** Requests without a schema as their result, for each topic. */
  missesPerSecond: 20,
  missesAtOnce: 100,
  /** A replica of the registry may learn of a new schema this much later than its producer. */
  replicaLagMs: 1_000,
  /** After a failed request, callers get its error for this long. */
  failureMs: 1_000,
};

/** A record is too old for a lagging replica after this time, even if the clocks differ a little. */
const YOUNG_MS = 10_000;
/** A request with its references is over long before. */
const TURN_MS = 120_000;
const never = new AbortController().signal;

/** The last request for an id that brought no schema. Times are monotonic. */
interface Miss {
  readonly outcome: NoSchema | RegistryUnavailable;
  readonly askedAt: number;
  readonly answeredAt: number;
  /** The first answer of this kind. */
  readonly since: number;
  /** By partition: the last offset that is known to be older than the request. */
  readonly covered: Map<string, number>;
}

/** The requests of a topic run one at a time, so a topic full of wrong ids delays only itself. */
interface Turns {
  readonly semaphore: Semaphore;
  readonly misses: Allowance;
}

/** The text that stands for an id in maps. */
export const keyOf = ({ kind, id, subject }: SchemaId): string => `${subject ?? kind} ${id}`;

const partitionOf = ({ topicId, partition }: RecordPosition): string => `${topicId}/${partition}`;

/**
 * The schemas that a process has read. An id never changes its schema, so only the limits remove
 * one. But an unknown id may be the next that the registry assigns. So a miss answers only for
 * records that existed before the request, and never for a later one. See ADR 195.
 */
export class SchemaCache {
  private readonly schemas: LRUCache<string, Schema>;
  private readonly misses: LRUCache<string, Miss>;
  private readonly requests = new Map<string, Promise<void>>();
  private readonly turns = new Map<string, Turns>();

  /** @param load throws RegistryUnavailable */
  constructor(
    private readonly load: (id: SchemaId) => Promise<Schema>,
    private readonly limits = CACHE_LIMITS,
  ) {
    // lru-cache rejects a size of 0. It does not store an oversized entry, so `answer` would ask for ever.
    const sizeCalculation = ({ size }: Schema) => Math.min(size || 1, limits.size);
    this.schemas = new LRUCache({ max: limits.schemas, maxSize: limits.size, sizeCalculation });
    this.misses = boundedMap(limits.misses);
  }

  /** The number of schemas, usable or not. */
  get size(): number {
    return this.schemas.size;
  }

  /** The answer for a record, if it needs no request. */
  get(id: SchemaId, position: RecordPosition): Schema | undefined {
    const key = keyOf(id);
    const schema = this.schemas.get(key);
    if (schema !== undefined) return schema;
    const miss = this.misses.get(key);
    if (miss === undefined || miss.outcome instanceof RegistryUnavailable) return undefined;
    const isCovered = position.offset <= (miss.covered.get(partitionOf(position)) ?? -1);
    const isFresh = performance.now() - miss.answeredAt < this.limits.missMs;
    return isCovered && isFresh ? miss.outcome : undefined;
  }

  /**
   * Finds the answers for records that were read before this call.
   * @param found gets each answer as soon as it is certain
   * @throws RegistryUnavailable, or the signal's reason
   */
  async find<Each extends Wanted>(
    topic: string,
    wanted: readonly Each[],
    found: (each: Each, schema: Schema) => void,
    signal = never,
  ): Promise<void> {
    const { replicaLagMs } = this.limits;
    const readAt = performance.now();
    const doubtful: Each[] = [];
    let askAgainAt = 0;
    for (const each of wanted) {
      const answer = await this.answer(topic, each.id, readAt, signal);
      if ('since' in answer && answer.askedAt < answer.since + replicaLagMs && isYoung(each)) {
        doubtful.push(each);
        askAgainAt = Math.max(askAgainAt, answer.since + replicaLagMs);
      } else found(each, accept(answer, each));
    }
    // A timer may fire a little early.
    while (performance.now() < askAgainAt && !signal.aborted)
      await sleep(Math.ceil(askAgainAt - performance.now()), signal);
    for (const each of doubtful)
      found(each, accept(await this.answer(topic, each.id, askAgainAt, signal), each));
  }

  /** Forgets a deleted topic. */
  forget(topic: string): void {
    this.turns.delete(topic);
  }

  /** A schema, or the miss of a request that began at `notBefore` or later. */
  private async answer(
    topic: string,
    id: SchemaId,
    notBefore: number,
    signal: AbortSignal,
  ): Promise<Schema | Miss> {
    const key = keyOf(id);
    let answer = this.known(key, notBefore);
    if (answer !== undefined) return answer;
    const { semaphore, misses } = this.turnsOf(topic);
    const turn = await semaphore.acquire(TURN_MS, signal);
    try {
      while ((answer = this.known(key, notBefore)) === undefined) {
        signal.throwIfAborted();
        const waitMs = misses.waitMs(performance.now());
        const running = this.requests.get(key);
        if (running === undefined && waitMs > 0) await sleep(Math.ceil(waitMs), signal);
        else await unlessAborted(running ?? this.request(id, misses), signal);
      }
      return answer;
    } finally {
      turn?.release();
    }
  }

  /** @throws RegistryUnavailable if a request for it has just failed */
  private known(key: string, notBefore: number): Schema | Miss | undefined {
    const schema = this.schemas.get(key);
    const miss = this.misses.get(key);
    if (schema !== undefined || miss === undefined) return schema;
    if (!(miss.outcome instanceof RegistryUnavailable))
      return miss.askedAt >= notBefore ? miss : undefined;
    if (miss.answeredAt + this.limits.failureMs >= notBefore) throw miss.outcome;
    return undefined;
  }

  private request(id: SchemaId, misses: Allowance): Promise<void> {
    const key = keyOf(id);
    const askedAt = performance.now();
    // In advance, so that a caller who gives up pays too.
    misses.spend(1, askedAt);
    const onAnswer = (answer: Schema | RegistryUnavailable): void => {
      if (!('size' in answer)) return this.keepMiss(key, answer, askedAt);
      if ('decode' in answer) misses.spend(-1, performance.now());
      this.misses.delete(key);
      this.schemas.set(key, answer);
    };
    const request = this.load(id)
      .then(onAnswer, (error: unknown) => {
        if (!(error instanceof RegistryUnavailable)) throw error;
        onAnswer(error);
      })
      .finally(() => this.requests.delete(key));
    this.requests.set(key, request);
    return request;
  }

  private keepMiss(key: string, outcome: Miss['outcome'], askedAt: number): void {
    const answeredAt = performance.now();
    const last = this.misses.get(key);
    const goesOn =
      last !== undefined &&
      !(last.outcome instanceof RegistryUnavailable) &&
      answeredAt - last.answeredAt < this.limits.missMs;
    const { since, covered } = goesOn ? last : { since: answeredAt, covered: new Map() };
    this.misses.set(key, { outcome, askedAt, answeredAt, since, covered });
  }

  private turnsOf(topic: string): Turns {
    const { missesPerSecond, missesAtOnce } = this.limits;
    return this.turns.getOrInsertComputed(topic, () => ({
      semaphore: new Semaphore(1),
      misses: new Allowance(missesPerSecond, missesAtOnce),
    }));
  }
}

function isYoung({ records }: Wanted): boolean {
  const earliest = Date.now() - YOUNG_MS;
  return records.some(({ timestamp }) => timestamp > earliest);
}

/** The answer for these records. A miss covers them from now on. */
function accept(answer: Schema | Miss, { records }: Wanted): Schema {
  if (!('since' in answer)) return answer;
  const { covered, outcome } = answer;
  for (const position of records) {
    const partition = partitionOf(position);
    covered.set(partition, Math.max(position.offset, covered.get(partition) ?? -1));
  }
  return outcome as NoSchema;
}
