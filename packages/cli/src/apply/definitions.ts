import type { components } from '@millrace/client';

type Schemas = components['schemas'];

/** The newest JSON Schema of an event type, as the body of its PUT. */
export type SchemaDefinition = Schemas['SchemaBody'];

/** The settings of a topic that a file manages, and its schemas by event type. */
export type TopicDefinition = Omit<Schemas['TopicBody'], 'allowReorder'> & {
  readonly schemas?: Readonly<Record<string, SchemaDefinition>>;
};

/** A whole subscription, as the body of its PUT. */
export type SubscriptionDefinition = Omit<Schemas['PutSubscriptionBody'], 'id'>;

/** The content of a valid file, with its variables replaced. */
export interface Definitions {
  /** Patterns of the names that `--prune` may delete. */
  readonly owns?: Partial<Record<'topics' | 'subscriptions', readonly string[]>>;
  readonly topics?: Readonly<Record<string, TopicDefinition | null>>;
  readonly subscriptions?: Readonly<Record<string, SubscriptionDefinition>>;
}

/** The keys that lead to a value of the file. */
export type Path = readonly string[];

/** A reason why a file cannot be applied. The message is a sentence. */
export interface Fault {
  readonly path: Path;
  readonly message: string;
}

/** Whether a value is a mapping. */
export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
