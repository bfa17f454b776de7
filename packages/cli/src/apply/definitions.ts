import type { components } from '@millrace/client';

type Schemas = components['schemas'];

/** An event type with its newest JSON Schema, as the body of its PUT. */
export type SchemaDefinition = Schemas['SchemaBody'];

/** The settings of a topic that a file manages, and its schemas by event type. */
export type TopicDefinition = Omit<Schemas['TopicBody'], 'allowReorder' | 'force'> & {
  readonly schemas?: Readonly<Record<string, SchemaDefinition>>;
};

/** A whole subscription, as the body of its PUT. */
export type SubscriptionDefinition = Omit<Schemas['PutSubscriptionBody'], 'id'>;

/** A whole schedule, as the body of its PUT. */
export type ScheduleDefinition = Schemas['ScheduleBody'];

/** A whole source, as the body of its PUT. */
export type SourceDefinition = Schemas['SourceBody'];

/** A whole tenant, as the body of its PUT. */
export type TenantDefinition = Schemas['TenantBody'];

/** The sections of a file whose entities it can own. A file never deletes a tenant. */
export const sections = ['topics', 'subscriptions', 'schedules', 'sources'] as const;
export type Section = (typeof sections)[number];

/** The content of a valid file, with its variables replaced. */
export interface Definitions {
  /** Patterns of the names that `--prune` may delete. */
  readonly owns?: Partial<Record<Section, readonly string[]>>;
  readonly tenants?: Readonly<Record<string, TenantDefinition | null>>;
  readonly topics?: Readonly<Record<string, TopicDefinition | null>>;
  readonly subscriptions?: Readonly<Record<string, SubscriptionDefinition>>;
  readonly schedules?: Readonly<Record<string, ScheduleDefinition>>;
  readonly sources?: Readonly<Record<string, SourceDefinition>>;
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

/** The fields of views that no definition sets. */
const OBSERVED = new Set(
  [
    'etag id uid status createdAt updatedAt health',
    'currentTopics startOffsets reason since',
    'nextRuns lastRun lastSkipped warning',
    'url secretCount lastAcceptedAt lastRefusedAt refused notFound',
  ].flatMap((names) => names.split(' ')),
);

/** The part of a subscription's, schedule's or source's view that its definition sets. */
export const definedPartOf = (view: object): Record<string, unknown> =>
  Object.fromEntries(Object.entries(view).filter(([field]) => !OBSERVED.has(field)));

/** Whether a subscription has values that Millrace never shows. */
export const hasHiddenValues = ({ webhook, batch }: SubscriptionDefinition): boolean =>
  Object.keys(webhook?.headers ?? {}).length > 0 ||
  Boolean(webhook?.oauth2 ?? webhook?.clientCertificate ?? batch?.files?.s3?.secretAccessKey);

/** How long a subscription holds back a new event, in seconds. */
export const delayOf = ({ queue, webhook }: SubscriptionDefinition): number =>
  Math.max(queue?.delaySeconds ?? 0, (queue ?? webhook)?.debounce?.seconds ?? 0);

/** Like `delayOf`, with the pauses before retries. */
export const longestWaitOf = (body: SubscriptionDefinition): number =>
  Math.max(delayOf(body), ...(body.queue?.retry?.backoffSeconds ?? []));
