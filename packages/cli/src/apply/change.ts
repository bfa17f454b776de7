/** What `apply` compares a file with, and the requests that it plans. */
import type { components } from '@millrace/client';
import type {
  ScheduleDefinition,
  SchemaDefinition,
  SourceDefinition,
  SubscriptionDefinition,
  TenantDefinition,
} from './definitions.js';

type Views = components['schemas'];
/** A topic as Millrace shows it. */
export type Topic = Views['TopicView'];
type Subscription = Views['SubscriptionView'];

/** An entity as it was read. */
export type Tagged<View> = View & { readonly etag: string };

/** Why Millrace has rejected a dry run. */
export interface Rejection {
  readonly code: string;
  readonly message: string;
  /** The queues whose delays forbid a retention. */
  readonly queues?: readonly string[];
  /** The subscriptions and sources that forbid `requireTenant`. */
  readonly subscriptions?: readonly string[];
  readonly sources?: readonly string[];
  /** Schedules that a topic's change would break, and harm that no change of the plan averts. */
  readonly schedules?: readonly string[];
  readonly others?: readonly string[];
}

/** Millrace's answer to the dry run of a subscription, a schedule or a source. */
export type Rehearsal = { readonly result: object } | Rejection;

/** What the views of those kinds share. */
export interface Dependent {
  readonly id: string;
  readonly topic: string;
  readonly tenant: string | null;
}

/** The entities of one such kind. */
export interface Dependents<View extends Dependent = Dependent> {
  /** Those that the file names or owns. */
  readonly present: ReadonlyMap<string, Tagged<View>>;
  /** One for each that the file defines. */
  readonly rehearsals: ReadonlyMap<string, Rehearsal>;
  /** Those that use an owned topic which the file lacks. */
  readonly ofSurplusTopics: readonly Dependent[];
}

/** The part of an installation that a file names or owns. */
export interface State {
  readonly tenants: ReadonlyMap<string, Tagged<Views['TenantView']>>;
  readonly topics: ReadonlyMap<string, Tagged<Topic>>;
  /** Those of the file's topics. */
  readonly schemas: readonly Tagged<Views['SchemaView']>[];
  /** The owned topics which the file lacks, and for which scheduled events wait. */
  readonly awaitedTopics: readonly string[];
  readonly subscriptions: Dependents<Subscription>;
  readonly schedules: Dependents;
  readonly sources: Dependents;
}

/** A field that changes. A side is undefined if it lacks the field. */
export interface Difference {
  readonly field: string;
  readonly from: unknown;
  readonly to: unknown;
}

/** One request. */
export type Change = {
  /** `resend`: only values that Millrace does not show can differ. */
  readonly action: 'create' | 'update' | 'resend' | 'delete';
  /** Of the entity, or of a schema's topic. */
  readonly name: string;
  /** The state that the change was planned on; undefined: there was none. */
  readonly etag?: string;
  readonly differences?: readonly Difference[];
  /** The code of an error that ends once an earlier change has reached all processes. */
  readonly awaits?: string;
  /** Confirms a deletion that breaks something, or loses events. */
  readonly force?: boolean;
} & (
  | { readonly kind: 'topic'; readonly body?: Views['TopicBody']; readonly withEvents?: boolean }
  | { readonly kind: 'tenant'; readonly body: TenantDefinition }
  | { readonly kind: 'schema'; readonly type: string; readonly body: SchemaDefinition }
  | { readonly kind: 'subscription'; readonly body?: SubscriptionDefinition }
  | { readonly kind: 'schedule'; readonly body?: ScheduleDefinition }
  | { readonly kind: 'source'; readonly body?: SourceDefinition }
);
