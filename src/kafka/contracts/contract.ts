import * as s from '#common/json/schema.js';
import type { ModuleName } from './module-names.js';

/** A JSON Schema (the subset of draft 2020-12 that ajv compiles). /asyncapi.json shows it too. */
export type JsonSchema = Readonly<Record<string, unknown>>;

interface ContractBase {
  /** Dotted name that ends in a version: `catalog.topics.v1`. TopicNames knows its topic. */
  readonly name: string;
  /** The module that publishes it (state, event) or handles it (request, report). */
  readonly owner: ModuleName;
  /** One sentence for readers of /asyncapi.json. */
  readonly description: string;
}

/**
 * A compacted topic with the newest state of each entity, keyed by the entity's uid. Every process
 * reads it into an in-memory table.
 */
export interface StateContract<State> extends ContractBase {
  readonly kind: 'state';
  readonly schema: JsonSchema;
  /** Whether records need an HMAC with the installation's key. Others are ignored. */
  readonly authenticated: boolean;
  /** Type carrier only; never set. */
  readonly state?: State;
}

/** A past event, delivered at least once, such as `subscriptions.subscription.paused.v1`. */
export interface EventContract<Payload> extends ContractBase {
  readonly kind: 'event';
  readonly schema: JsonSchema;
  /** Type carrier only; never set. */
  readonly payload?: Payload;
}

/**
 * A request with a reply and a deadline. `public` ones are commands that other programs can send
 * with an API key in the `authorization` header. Only Millrace's modules can send the others.
 */
export interface RequestContract<Request, Reply> extends ContractBase {
  readonly kind: 'request';
  readonly access: 'public' | 'internal';
  readonly schema: JsonSchema;
  readonly replySchema: JsonSchema;
  /** How long the reply may take, in milliseconds; default 5 s. */
  readonly timeoutMs?: number;
  /** How many requests of this contract are handled at once in a partition; default 16. */
  readonly concurrency?: number;
  /**
   * For a public command that programs send all the time, so that three processes can share the
   * work. The topic of any other command has one partition. Internal requests have no topic of
   * their own.
   */
  readonly partitions?: 3;
  /**
   * Whether every process of the owner gets the request, instead of any one. Only one of them may
   * reply, and the reply may have any size.
   */
  readonly broadcast?: true;
  /** Type carriers only; never set. */
  readonly request?: Request;
  readonly reply?: Reply;
}

/**
 * Many small facts in one signed record, which any process sends to the owner. A report passes no
 * outbox, so a killed process loses its last ones.
 */
export interface ReportContract<Payload> extends ContractBase {
  readonly kind: 'report';
  /** Its Kafka topic is the prefix + this, instead of its name. */
  readonly topic: string;
  readonly schema: JsonSchema;
  /** Type carrier only; never set. */
  readonly payload?: Payload;
}

/** Any message between modules. */
export type Contract =
  | StateContract<unknown>
  | EventContract<unknown>
  | RequestContract<unknown, unknown>
  | ReportContract<unknown>;

const isContract = (value: unknown): value is Contract =>
  typeof value === 'object' && value !== null && 'kind' in value && 'owner' in value;

/** The contracts that a file exports, alone or in groups, each with its name in the code. */
export const contractsIn = (
  exports: Readonly<Record<string, unknown>>,
): readonly (readonly [name: string, contract: Contract])[] =>
  Object.entries(exports).flatMap(([name, value]) => {
    if (isContract(value)) return [[name, value] as const];
    if (typeof value !== 'object' || value === null) return [];
    return contractsIn(value as Record<string, unknown>).map(
      ([member, contract]) => [`${name}.${member}`, contract] as const,
    );
  });

/** A schema gives the contract its type. One that checks only a part needs a type argument. */
type Typed<Value> = s.Schema<Value> | JsonSchema;

/** Defines a state topic. */
export const defineState = <State>(
  contract: Omit<StateContract<State>, 'kind' | 'state' | 'authenticated' | 'schema'> & {
    readonly schema: Typed<State>;
    readonly authenticated?: boolean;
  },
): StateContract<State> => ({ authenticated: false, ...contract, kind: 'state' });

/** Defines a domain event. */
export const defineEvent = <Payload>(
  contract: Omit<EventContract<Payload>, 'kind' | 'payload' | 'schema'> & {
    readonly schema: Typed<Payload>;
  },
): EventContract<Payload> => ({ ...contract, kind: 'event' });

/** Defines a request with a reply. */
export const defineRequest = <Request, Reply>(
  contract: Omit<
    RequestContract<Request, Reply>,
    'kind' | 'request' | 'reply' | 'schema' | 'replySchema'
  > & { readonly schema: Typed<Request>; readonly replySchema: Typed<Reply> },
): RequestContract<Request, Reply> => ({ ...contract, kind: 'request' });

/** Defines a report. */
export const defineReport = <Payload>(
  contract: Omit<ReportContract<Payload>, 'kind' | 'payload' | 'schema'> & {
    readonly schema: Typed<Payload>;
  },
): ReportContract<Payload> => ({ ...contract, kind: 'report' });
