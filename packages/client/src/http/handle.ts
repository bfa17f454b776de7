/** What the handles of a queue and of a webhook share. */
import { allow, requireThat } from '../errors.js';
import type { components } from '../openapi.generated.js';
import { known } from '../options.js';
import type { Connection } from './connection.js';
import { SUBSCRIPTION } from './paths.js';
import { request, type Method, type ResponseOf } from './request.js';

/** The longest page that Millrace returns. */
const MAX_PAGE = 500;

export type Schemas = components['schemas'];

/** The state of a job or a delivery. */
export type State = Exclude<Schemas['JobView']['state'], 'unknown'>;

/**
 * Names a job or a delivery: its message id, or the id that you gave its event. If the event has
 * a source or a tenant, your own id needs them too. A job, a delivery or the result of `publish`
 * also fits, and names that very one among duplicates.
 */
export type Ref =
  | string
  | Readonly<{
      id: string;
      messageId?: string;
      source?: string | null;
      tenant?: string | null;
      partition?: number;
      offset?: number;
    }>;

/** The option that every call has. */
export interface CallOptions {
  /** Stops the call, which otherwise waits for Millrace through an outage. */
  readonly signal?: AbortSignal;
}

/** Selects a page of jobs or deliveries. */
export interface ListOptions extends CallOptions {
  /** Default: all states, newest first. */
  readonly state?: State;
  readonly type?: string;
  /** The id of a failure group. */
  readonly group?: string;
  /** The size of the page, 1 to 500. Default: 50. */
  readonly limit?: number;
  /** `nextCursor` of the previous page. */
  readonly cursor?: string | null;
}

/** One page of a list. Only the last one can be short, and its `nextCursor` is null. */
export interface Page<Item> {
  readonly data: Item[];
  readonly nextCursor: string | null;
  /** Deliveries may be missing from it, because a part of Millrace or Kafka has not answered. */
  readonly isPartial?: boolean;
}

/** How many jobs or deliveries are in each state. */
export type Counts = ResponseOf<'GET', '/v1/subscriptions/{id}/counts'>;
/** One try to run a job or to send a delivery. */
export type Attempt = Schemas['AttemptView'];
/** Work that goes on in Millrace. `subscriptions.operation(id)` shows its progress. */
export type Operation = Schemas['OperationView'];

/** The parts of a request that name a job or a delivery. */
export function addressOf(ref: Ref) {
  const named: Exclude<Ref, string> = typeof ref === 'string' ? { id: ref } : { ...ref };
  const { id, messageId: item = id, source, tenant, partition, offset } = named;
  requireThat(typeof item === 'string', 'Pass an id as a string.');
  return { item, query: { source, tenant, partition, offset } };
}

interface Call {
  readonly item?: string;
  readonly query?: object;
  readonly body?: unknown;
  readonly retry?: true;
}

/** Each method rejects with a MillraceError or with the signal's reason. */
export abstract class Handle<Item extends Exclude<Ref, string>, Filter = unknown> {
  readonly #connection: Connection;
  readonly #items: string;

  /** @param items the path of its list */
  constructor(
    connection: Connection,
    /** The id of the subscription. */
    readonly id: string,
    items: string,
  ) {
    this.#connection = connection;
    this.#items = items;
  }

  /** Returns a job or a delivery, or null if there is none. Of duplicates, the newest counts. */
  async get(ref: Ref, options?: CallOptions): Promise<Item | null> {
    const missing = allow('JOBS.NOT_FOUND', 'DELIVERIES.NOT_FOUND');
    return (await this.find(ref, options).catch(missing)) ?? null;
  }

  /** Returns a page, of one state or of all. It searches until the page is full. */
  async list(options?: ListOptions & Filter): Promise<Page<Item>> {
    const { signal, limit = 50, ...query }: ListOptions = options ?? {};
    const data: Item[] = [];
    // One request searches only for a limited time, so its page may be short or empty.
    for (;;) {
      const call = { query: { ...query, limit: Math.min(MAX_PAGE, limit - data.length) } };
      const page = await this.call<Page<Item>>('GET', this.#items, { signal }, call);
      query.cursor = page.nextCursor;
      data.push(...page.data);
      if (data.length >= limit || !query.cursor || page.isPartial) return { ...page, data };
    }
  }

  /** Returns the attempts of a job or a delivery, newest first: up to 2,000 from the attempt log. */
  async attempts(ref: Ref, options?: CallOptions): Promise<Attempt[]> {
    const path = `${SUBSCRIPTION}/deliveries/{item}/attempts`;
    const { item, query } = addressOf(ref);
    const all: Attempt[] = [];
    // Each snooze is an entry too, so a job's failures may be on a later page.
    for (let cursor: string | undefined; ;) {
      const call = { item, query: { ...query, limit: MAX_PAGE, cursor } };
      const { data, nextCursor } = await this.call<Page<Attempt>>('GET', path, options, call);
      all.push(...data);
      if (!nextCursor) return all;
      cursor = nextCursor;
    }
  }

  /** Counts by state. `completed` is approximate, and covers `rangeSeconds`, by default an hour. */
  async counts({
    signal,
    ...query
  }: CallOptions & { readonly rangeSeconds?: number } = {}): Promise<Counts> {
    return this.call('GET', `${SUBSCRIPTION}/counts`, { signal }, { query });
  }

  /**
   * Tries again now: one that is dead, retrying or delayed, or all that are in a state. A dead one
   * gets all its attempts again. A merged unique job stands for the one that has replaced it.
   * The operation's `total` says how many it has found.
   */
  async retry(
    which: Ref | Readonly<{ state: 'dead' | 'retrying'; group?: string }>,
    options?: CallOptions,
  ): Promise<Operation> {
    let body: unknown = which;
    if (!which || typeof which === 'string' || 'id' in which) {
      const { id, partition, offset } = await this.find(which, options);
      body = { ids: [id], partition, offset };
    }
    return this.call('POST', `${SUBSCRIPTION}/retry`, options, { body });
  }

  /** Starts no further attempt until `resume`. Running ones go on, and new events are kept. */
  async pause(options?: CallOptions): Promise<void> {
    await this.call('POST', `${SUBSCRIPTION}/pause`, options, { retry: true });
  }

  /** Ends a pause. */
  async resume(options?: CallOptions): Promise<void> {
    await this.call('POST', `${SUBSCRIPTION}/resume`, options, { retry: true });
  }

  /** Like `get`, but it rejects if there is none. */
  protected async find(ref: Ref, options?: CallOptions): Promise<Item> {
    return this.call('GET', `${this.#items}/{item}`, options, addressOf(ref));
  }

  protected async call<Result>(
    method: Method,
    path: string,
    options: CallOptions = {},
    { item, ...call }: Call = {},
  ): Promise<Result> {
    const all: object = { ...call, params: { id: this.id, item }, ...known(options, 'signal') };
    return request(this.#connection, method, path as never, all);
  }
}
