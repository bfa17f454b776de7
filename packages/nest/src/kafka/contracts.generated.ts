/**
 * `npm run generate` generates this file from the public contracts. Do not edit it.
 */
export const commandNames = [
    "access.key.revoke.v1",
    "catalog.topic.delete.v1",
    "catalog.topic.get.v1",
    "catalog.topic.list.v1",
    "catalog.topic.put.v1",
    "ingest.events.publish.v1",
    "queues.messages.count.v1",
    "queues.messages.receive.v1",
    "queues.messages.settle.v1",
    "scheduler.event.cancel.v1",
    "scheduler.events.schedule.v1",
    "scheduler.schedule.put.v1",
    "streams.cursor.commit.v1",
    "subscriptions.subscription.create.v1",
    "subscriptions.subscription.delete.v1",
    "subscriptions.subscription.get.v1",
    "subscriptions.subscription.list.v1",
    "subscriptions.subscription.pause.v1",
    "subscriptions.subscription.put.v1",
    "subscriptions.subscription.resume.v1",
    "subscriptions.subscription.update.v1",
] as const;
export const domainEventNames = [
    "access.key.expiring.v1",
    "activity.action.recorded.v1",
    "activity.incident.reported.v1",
    "batches.file.written.v1",
    "batches.health.reported.v1",
    "catalog.topic.deleted.v1",
    "queues.dead-letters.added.v1",
    "queues.health.reported.v1",
    "streams.health.reported.v1",
    "subscriptions.subscription.broken.v1",
    "subscriptions.subscription.created.v1",
    "subscriptions.subscription.deleted.v1",
    "subscriptions.subscription.disabled.v1",
    "subscriptions.subscription.paused.v1",
    "subscriptions.subscription.resumed.v1",
    "subscriptions.subscription.updated.v1",
    "webhooks.dead-letters.added.v1",
    "webhooks.endpoint.disabled.v1",
    "webhooks.health.reported.v1",
] as const;
export type Commands = components["schemas"]["Commands"];
export type DomainEvents = components["schemas"]["DomainEvents"];
export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        readonly Commands: {
            /** @description Revokes an API key. */
            readonly "access.key.revoke.v1": {
                readonly request: {
                    /** @description The key's id. */
                    readonly id: string;
                };
                readonly reply: {
                    readonly revoked: boolean;
                };
            };
            /** @description Deletes a managed topic with its events. An adopted topic stays in Kafka. */
            readonly "catalog.topic.delete.v1": {
                readonly request: {
                    /** @description The topic's name. */
                    readonly name: string;
                    /**
                     * @description Confirms that a managed topic's events are deleted.
                     * @enum {string}
                     */
                    readonly data?: "delete";
                    /** @description Confirms that its schedules and scheduled events are deleted, and that the sources and queues which publish to it break. */
                    readonly force?: boolean;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                };
                readonly reply: Record<string, unknown>;
            };
            /** @description Returns a topic's settings, with partitions and retention as Kafka has them now. */
            readonly "catalog.topic.get.v1": {
                readonly request: {
                    /** @description The topic's name. */
                    readonly name: string;
                };
                /** TopicView */
                readonly reply: {
                    /** Format: uuid */
                    readonly uid: string;
                    /**
                     * @description The same name in Kafka.
                     * @example orders
                     */
                    readonly name: string;
                    /**
                     * @description `missing`: deleted in Kafka.
                     * @enum {string}
                     */
                    readonly status: "active" | "missing";
                    /** @description False if it was adopted: Millrace does not change it in Kafka. */
                    readonly managed: boolean;
                    /** @description Kafka's id, which changes if the topic is created again. */
                    readonly kafkaTopicId: string;
                    readonly partitions: number;
                    readonly replicationFactor: number;
                    /** @description -1: forever. */
                    readonly retentionSeconds: number;
                    /** @description Per partition; -1: unlimited. */
                    readonly retentionBytes: number;
                    readonly checkSchemas: boolean;
                    readonly enforceSchemas: boolean;
                    readonly requireSchemas: boolean;
                    readonly requireTenant: boolean;
                    readonly openToTenants: boolean;
                    readonly portal: boolean;
                    /** @description Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null. */
                    readonly customerTransform: {
                        /** @description Paths to remove from the data. A name also passes through arrays. */
                        readonly omit?: readonly string[] | null;
                        /** @description The only paths that stay in the data. Not with `omit`. */
                        readonly keep?: readonly string[] | null;
                    } | null;
                    /** @enum {string} */
                    readonly decode: "none" | "registry" | "registry-values";
                    /** @enum {string} */
                    readonly cloudEventsHeaders: "check" | "trust" | "ignore";
                    /** @description A warning: this record seems to have another event's headers. A change of `cloudEventsHeaders` clears it. A tenant's key always reads null. */
                    readonly copiedHeaders: {
                        /**
                         * @description `partitionkey`: it differs from the record's key. `source`: it names another topic.
                         * @enum {string}
                         */
                        readonly attribute: "partitionkey" | "source";
                        readonly partition: number;
                        readonly offset: number;
                        /** Format: date-time */
                        readonly foundAt: string;
                    } | null;
                    /** @description The header or the field that holds the tenant of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
                    readonly tenantFrom: {
                        /** @description Its exact name. */
                        readonly header?: string;
                        /** @description A path into the JSON value, with dots. */
                        readonly field?: string;
                    } | null;
                    /** @description The header or the field that holds the type of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
                    readonly typeFrom: {
                        /** @description Its exact name. */
                        readonly header?: string;
                        /** @description A path into the JSON value, with dots. */
                        readonly field?: string;
                    } | null;
                    readonly maxEventBytes: number;
                    /** @description 0: repeated events are stored again. */
                    readonly deduplicationSeconds: number;
                    /** Format: date-time */
                    readonly createdAt: string;
                };
            };
            /** @description Returns a page of the topics within the key's limits, sorted by name. */
            readonly "catalog.topic.list.v1": {
                readonly request: {
                    /**
                     * @description A page has fewer items if they do not fit a record. Follow `nextCursor`.
                     * @default 50
                     */
                    readonly limit?: number;
                    /** @description `nextCursor` of the previous page. */
                    readonly cursor?: string;
                    /** @description Only topics with this text in their name, in any case. */
                    readonly q?: string;
                };
                /** TopicPageView */
                readonly reply: {
                    readonly data: readonly {
                        /** Format: uuid */
                        readonly uid: string;
                        /**
                         * @description The same name in Kafka.
                         * @example orders
                         */
                        readonly name: string;
                        /**
                         * @description `missing`: deleted in Kafka.
                         * @enum {string}
                         */
                        readonly status: "active" | "missing";
                        /** @description False if it was adopted: Millrace does not change it in Kafka. */
                        readonly managed: boolean;
                        /** @description Kafka's id, which changes if the topic is created again. */
                        readonly kafkaTopicId: string;
                        readonly partitions: number;
                        readonly replicationFactor: number;
                        /** @description -1: forever. */
                        readonly retentionSeconds: number;
                        /** @description Per partition; -1: unlimited. */
                        readonly retentionBytes: number;
                        readonly checkSchemas: boolean;
                        readonly enforceSchemas: boolean;
                        readonly requireSchemas: boolean;
                        readonly requireTenant: boolean;
                        readonly openToTenants: boolean;
                        readonly portal: boolean;
                        /** @description Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null. */
                        readonly customerTransform: {
                            /** @description Paths to remove from the data. A name also passes through arrays. */
                            readonly omit?: readonly string[] | null;
                            /** @description The only paths that stay in the data. Not with `omit`. */
                            readonly keep?: readonly string[] | null;
                        } | null;
                        /** @enum {string} */
                        readonly decode: "none" | "registry" | "registry-values";
                        /** @enum {string} */
                        readonly cloudEventsHeaders: "check" | "trust" | "ignore";
                        /** @description A warning: this record seems to have another event's headers. A change of `cloudEventsHeaders` clears it. A tenant's key always reads null. */
                        readonly copiedHeaders: {
                            /**
                             * @description `partitionkey`: it differs from the record's key. `source`: it names another topic.
                             * @enum {string}
                             */
                            readonly attribute: "partitionkey" | "source";
                            readonly partition: number;
                            readonly offset: number;
                            /** Format: date-time */
                            readonly foundAt: string;
                        } | null;
                        /** @description The header or the field that holds the tenant of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
                        readonly tenantFrom: {
                            /** @description Its exact name. */
                            readonly header?: string;
                            /** @description A path into the JSON value, with dots. */
                            readonly field?: string;
                        } | null;
                        /** @description The header or the field that holds the type of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
                        readonly typeFrom: {
                            /** @description Its exact name. */
                            readonly header?: string;
                            /** @description A path into the JSON value, with dots. */
                            readonly field?: string;
                        } | null;
                        readonly maxEventBytes: number;
                        /** @description 0: repeated events are stored again. */
                        readonly deduplicationSeconds: number;
                        /** Format: date-time */
                        readonly createdAt: string;
                    }[];
                    readonly nextCursor: string | null;
                };
            };
            /** @description Creates, adopts or changes a topic. Omitted fields keep their values. */
            readonly "catalog.topic.put.v1": {
                readonly request: {
                    /** @description The topic's name. */
                    readonly name: string;
                    readonly topic: {
                        /**
                         * @description Can only grow.
                         * @default 4
                         */
                        readonly partitions?: number;
                        /** @description Cannot change after the topic is created. Default: the broker's. */
                        readonly replicationFactor?: number;
                        /** @description How long Kafka keeps events; -1: forever. Default: the broker's. */
                        readonly retentionSeconds?: number;
                        /** @description How much Kafka keeps per partition; -1: unlimited. */
                        readonly retentionBytes?: number;
                        /** @description Count the schema faults of stored events, also of Kafka producers' records. Off in a new topic. */
                        readonly checkSchemas?: boolean;
                        /** @description Reject events that do not match their schema. A Kafka producer's record becomes a dead letter instead. Includes `checkSchemas`. */
                        readonly enforceSchemas?: boolean;
                        /** @description Reject events whose type has no schema. Includes `enforceSchemas`. */
                        readonly requireSchemas?: boolean;
                        /** @description Reject events without a tenant, and subscriptions and batch jobs that have neither `tenant` nor `allTenants`. Off in a new topic. */
                        readonly requireTenant?: boolean;
                        /** @description Let tenants' keys without `topics` use this topic, within their scopes. Off in a new topic. */
                        readonly openToTenants?: boolean;
                        /** @description Send this topic's events to the endpoints that their tenant has added in the portal, and list its event types there. Off in a new topic. */
                        readonly portal?: boolean;
                        /** @description Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null. */
                        readonly customerTransform?: {
                            /** @description Paths to remove from the data. A name also passes through arrays. */
                            readonly omit?: readonly string[] | null;
                            /** @description The only paths that stay in the data. Not with `omit`. */
                            readonly keep?: readonly string[] | null;
                        } | null;
                        /**
                         * @description `registry`: decode Avro, Protobuf and JSON Schema to JSON, with the registry of `SCHEMA_REGISTRY_URL`. `registry-values`: the same, but binary keys stay as they are. `none` in a new topic.
                         * @enum {string}
                         */
                        readonly decode?: "none" | "registry" | "registry-values";
                        /**
                         * @description `check`: use the records' `ce_` headers, warn if they look copied from other events, and withhold a record from tenants if its key is not its `ce_partitionkey`. `trust`: use them as they are. `ignore`: for a stream processor's results; id and key come from the record, events have no tenant, and Millrace refuses to publish here. `check` in a new topic.
                         * @enum {string}
                         */
                        readonly cloudEventsHeaders?: "check" | "trust" | "ignore";
                        /** @description The header or the field that holds the tenant of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
                        readonly tenantFrom?: {
                            /** @description Its exact name. */
                            readonly header?: string;
                            /** @description A path into the JSON value, with dots. */
                            readonly field?: string;
                        } | null;
                        /** @description The header or the field that holds the type of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
                        readonly typeFrom?: {
                            /** @description Its exact name. */
                            readonly header?: string;
                            /** @description A path into the JSON value, with dots. */
                            readonly field?: string;
                        } | null;
                        /**
                         * @description Maximum size of an event's key, headers and data together.
                         * @default 1000000
                         */
                        readonly maxEventBytes?: number;
                        /**
                         * @description For this long, an event with the same tenant, source and id is stored once; 0: off. Publishing then needs Postgres.
                         * @default 0
                         */
                        readonly deduplicationSeconds?: number;
                        /** @description Allows a change that breaks a queue or a schedule which publishes to the topic, or hides all data from customers. */
                        readonly force?: boolean;
                        /** @description Allows more partitions, which breaks the order by key between old and new events, so a debounced key can end with its older event. */
                        readonly allowReorder?: boolean;
                    };
                    /** @description True: fail instead of creating a topic that Kafka lacks. False: fail instead of adopting a topic that Kafka has. Omitted: create or adopt it. */
                    readonly adopt?: boolean;
                    /** @description Checks the command and returns its result, but stores nothing. */
                    readonly dryRun?: boolean;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                };
                readonly reply: components["schemas"]["Commands"]["catalog.topic.get.v1"]["reply"];
            };
            /** @description Validates events and stores them in a topic. Replies when Kafka has them. */
            readonly "ingest.events.publish.v1": {
                readonly request: {
                    /** @description The topic's name. */
                    readonly topic: string;
                    readonly events: readonly {
                        readonly [key: string]: unknown;
                    }[];
                };
                readonly reply: {
                    readonly events: readonly {
                        /** @description The event's CloudEvents id. */
                        readonly id: string;
                        /** @description Every delivery has this id. An event that is published again keeps it. */
                        readonly messageId: string;
                        readonly topic: string;
                        readonly partition: number;
                        readonly offset: number;
                        /** @description Set if the event was dropped as a repeat. The other fields describe the first one. */
                        readonly duplicate?: boolean;
                    }[];
                };
            };
            /** @description Returns the number of a queue's messages in each state. */
            readonly "queues.messages.count.v1": {
                readonly request: {
                    /** @description The queue's id. */
                    readonly id: string;
                };
                /** @description For kind `queue`. */
                readonly reply: {
                    readonly waiting: number;
                    readonly delayed: number;
                    readonly running: number;
                    readonly retrying: number;
                    readonly dead: number;
                    /** @description For a queue with `priorities`: how many of the waiting jobs that it has read have each. */
                    readonly waitingByPriority?: {
                        readonly high: number;
                        readonly normal: number;
                        readonly low: number;
                    };
                    /** @description Those of `waiting` that are behind an earlier event of their key. */
                    readonly waitingInOrder: number;
                    /** @description Offsets of the topic that the filter has not seen yet; 0 for a tenant's key. */
                    readonly unread: number;
                    /** @description Messages that workers have or can get: the figure to scale workers by. */
                    readonly backlog: number;
                    /** @description How long the oldest unfinished message has been due; 0 if none is due. */
                    readonly oldestAgeSeconds: number;
                    /** @description With `outcomeTopic`: outcomes that it does not have yet. */
                    readonly unsentOutcomes?: number;
                    /** @description Workers that have asked for jobs in the last ten seconds, by their names. One without a free slot does not ask. */
                    readonly workers?: number;
                    /** @description With `consumerGroup`: the partitions whose jobs no member takes. `unread` has the group's lag there. */
                    readonly readFromKafka?: readonly number[];
                    /** @description Events that wait for `perTenant` or `perKey`. They are among the waiting ones. */
                    readonly limited?: number;
                    /** @description The 20 tenants and keys with the most such events, as of about a second ago. */
                    readonly limitedGroups?: readonly {
                        /** @enum {string} */
                        readonly limit: "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond";
                        readonly tenant: string | null;
                        /** @description Its first 200 bytes. Null for a tenant's limit, and for the scope `read`. */
                        readonly key: string | null;
                        readonly waiting: number;
                    }[];
                    /**
                     * Format: date-time
                     * @description The newest event that `perTenant` did not apply to.
                     */
                    readonly lastWithoutTenantAt?: string;
                    /**
                     * Format: date-time
                     * @description The newest event that `perKey` or `debounce` did not apply to.
                     */
                    readonly lastWithoutKeyAt?: string;
                    readonly oneOwner?: {
                        /** @description This subscription, or another of its kind. Its limit keeps their topic in one process. */
                        readonly subscription: string;
                        /** @enum {string} */
                        readonly setting: "perTenant" | "perKey" | "concurrency" | "priorities";
                    };
                    /** @description It certainly has no waiting, delayed, running or retrying job. */
                    readonly isEmpty: boolean;
                    /** UndeliveredView */
                    readonly undelivered: {
                        /** @description Its own events that are neither delivered nor dead letters. */
                        readonly events: number;
                        /** @description False: a lower bound, or an estimate of a large or compacted backlog. */
                        readonly isExact: boolean;
                    };
                    /** @description Records that their schema could not decode. Repeats count again. Absent if there are none. */
                    readonly undecodable?: {
                        /** @description Those that it got as bytes. */
                        readonly events: number;
                        /** @description Those that its filter on `data` has skipped. */
                        readonly skipped?: number;
                        /** Format: date-time */
                        readonly lastAt: string;
                    };
                    /** @description Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show. */
                    readonly isCaughtUp?: boolean;
                };
            };
            /** @description Leases messages of a queue to the sender. Waits for the first one. */
            readonly "queues.messages.receive.v1": {
                readonly request: {
                    /** @description The queue's id. */
                    readonly id: string;
                    /**
                     * @description The most messages to lease. With 0 and no `prefetch`, the request only waits until one is ready, for `waitSeconds` but at least 1 s.
                     * @default 1
                     */
                    readonly max?: number;
                    /**
                     * @description Further messages that will wait in the worker. Millrace adds them only where that is safe, up to 1,000 with `max`. Start them soon, or release them.
                     * @default 0
                     */
                    readonly prefetch?: number;
                    /**
                     * @description For an ordered queue: further messages that wait behind the leased ones, and that the worker will handle in their order. They have `follows`. Start them soon, or release them.
                     * @default 0
                     */
                    readonly followers?: number;
                    /**
                     * @description How long to wait for the first message.
                     * @default 1
                     */
                    readonly waitSeconds?: number;
                    /** @description How long the worker has the messages. With 0, the delivery counts and they are ready again at once. Default: the queue's setting. */
                    readonly leaseSeconds?: number;
                    /** @description Receipts to acknowledge first. With any, the request waits for messages only with `waitAfterAck`. After an error, send them again. */
                    readonly ack?: readonly string[];
                    /** @description The handlers' values: an entry for each receipt in `ack`, which may be empty. */
                    readonly results?: readonly {
                        /** @description Like `result`. */
                        readonly value?: unknown;
                        /** @description Why the worker cannot send the value. */
                        readonly error?: string;
                    }[];
                    /** @description Failed messages, which return after their backoff. They are saved with `ack`. */
                    readonly nack?: readonly {
                        readonly receipt: string;
                        /** @description For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it. */
                        readonly reason?: string;
                        /** @description For `nack` and `reject`: the error's stack trace. Attempts and dead letters show its first 4000 characters to the operator. */
                        readonly stack?: string;
                    }[];
                    /** @description Wait for messages also with `ack` or `nack`. They count at once, but their results come with the response. */
                    readonly waitAfterAck?: boolean;
                    /** @description The worker's name. Attempts and dead letters show it to the operator. */
                    readonly worker?: string;
                    /** @description Only for a queue with `consumerGroup`, which requires it: the member's partitions, each with the `epoch` from its last heartbeat. */
                    readonly partitions?: {
                        readonly [key: string]: number;
                    };
                    /** @description With `partitions`, for a member with one handler: while none of a partition's messages has failed, it gets them by offset. All but the first then have `follows`, whatever their keys. */
                    readonly inOrder?: boolean | null;
                    /** @description For a worker that handles the messages together, and acknowledges them without `results`. Followers then fill the response up to `max`, in place of `prefetch` and `followers`. */
                    readonly asBatch?: boolean | null;
                };
                readonly reply: {
                    readonly messages: readonly {
                        /** @description Names this delivery in `ack`, `nack` and the others. */
                        readonly receipt: string;
                        /** @description The number of this attempt. A release does not raise it, nor does a lost lease under `retry.maxLostLeases`. */
                        readonly deliveryCount: number;
                        /**
                         * Format: date-time
                         * @description The time of the first delivery, from the second one on.
                         */
                        readonly firstDeliveredAt?: string;
                        /**
                         * @description If this delivery fails, the message is a dead letter.
                         * @enum {boolean}
                         */
                        readonly lastDelivery?: true;
                        /** @description The newest progress that an earlier delivery has saved. */
                        readonly progress?: unknown;
                        /** Format: date-time */
                        readonly leaseExpiresAt: string;
                        /** @description The length of the lease, for a worker whose clock may differ. */
                        readonly leaseSeconds: number;
                        /**
                         * @description Its leases have expired, so it may crash workers. The response has no other message. Run nothing beside it.
                         * @enum {boolean}
                         */
                        readonly alone?: true;
                        /**
                         * @description For `followers`: start it only after the message before it has succeeded, and acknowledge it only with or after that one. Otherwise release it, with or before that one.
                         * @enum {boolean}
                         */
                        readonly follows?: true;
                        /** @description With `payload: record`: the Kafka record. `event` then has no data. */
                        readonly record?: {
                            /** @description Unix milliseconds. */
                            readonly timestamp: number;
                            /** @description Base64. */
                            readonly key: string | null;
                            /** @description Base64. */
                            readonly value: string | null;
                            /** @description Each header's name, and its value as base64 or null. Names may repeat. */
                            readonly headers: readonly (readonly (string | null)[])[];
                        };
                        /** @description The same for every delivery of the event. */
                        readonly messageId: string;
                        readonly topic: string;
                        readonly partition: number;
                        readonly offset: number;
                        /** @description The event's key, if it is text. */
                        readonly key?: string;
                        /** @description Replaces `key` if the key is not text, or is empty. */
                        readonly keyBase64?: string;
                        /**
                         * @description The record has a key and a null value: the key is deleted.
                         * @enum {boolean}
                         */
                        readonly tombstone?: true;
                        /** @description CloudEvents 1.0, JSON format. */
                        readonly event: {
                            readonly [key: string]: unknown;
                        };
                    }[];
                    /** @description With messages: how long a worker may collect their acks without holding up other messages. */
                    readonly ackDelayMs?: number;
                    /**
                     * @description With messages: the worker may go on with others before their acks are saved.
                     * @enum {boolean}
                     */
                    readonly mayPrefetch?: true;
                    /**
                     * @description For `max: 0` without `prefetch`: a message is ready. Another worker may take it first.
                     * @enum {boolean}
                     */
                    readonly ready?: true;
                    /** @description With messages of a queue that keeps results or has an `outcomeTopic`: the largest `result` of an ack. */
                    readonly maxResultBytes?: number;
                    /**
                     * @description Why there are none.
                     * @enum {string}
                     */
                    readonly status?: "paused" | "disabled" | "stalled";
                    /**
                     * @description Why there are none although messages wait.
                     * @enum {string}
                     */
                    readonly reason?: "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "rate-limit" | "limited";
                    /** @description The reason in words, and how to end it. */
                    readonly message?: string;
                    /** @description The result for each receipt in `ack`, and then for each in `nack`. Each is final. */
                    readonly results?: readonly {
                        readonly index: number;
                        /** @enum {boolean} */
                        readonly ok?: true;
                        readonly problem?: {
                            readonly [key: string]: unknown;
                        };
                        /** @description The ack counts, but its result is not kept, for this reason. */
                        readonly resultError?: string;
                        /**
                         * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                         * @enum {boolean}
                         */
                        readonly cancelled?: true;
                    }[];
                };
            };
            /** @description Ends or extends leases. Replies when that is saved. */
            readonly "queues.messages.settle.v1": {
                readonly request: {
                    /** @description The queue's id. */
                    readonly id: string;
                    /** @enum {string} */
                    readonly verb: "ack" | "nack" | "release" | "extend" | "reject";
                    readonly receipts: readonly string[];
                    /** @description How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`. */
                    readonly progress?: unknown;
                    /** @description For `ack` with one receipt: JSON of up to the queue's `maxResultBytes`, which it keeps for `resultSeconds`. */
                    readonly result?: unknown;
                    /** @description For `ack`, instead of `result`: an entry for each receipt, which may be empty. */
                    readonly results?: readonly {
                        /** @description Like `result`. */
                        readonly value?: unknown;
                        /** @description Why the worker cannot send the value. */
                        readonly error?: string;
                    }[];
                    /** @description How long the messages wait, within 7 days and their retention. For `nack`, the default is their backoff. For `release`, it is a snooze, and a longer one makes dead letters. */
                    readonly delaySeconds?: number;
                    /** @description For `extend`: how long the leases last from now on. Default: the queue's setting. */
                    readonly leaseSeconds?: number;
                    /** @description For `extend`: the worker is stopping. If these leases run out, the messages return at once, and lose neither a lease nor an attempt. */
                    readonly stopping?: boolean;
                    /** @description For `nack`: the failure uses up no attempt until a message that started after the first such `nack` has succeeded. It changes nothing for a message that has used an attempt, or was a dead letter. */
                    readonly mayBeOutage?: boolean;
                    /** @description For `release`: the worker has no handler for the messages. They return after a pause. If their first such release is this long ago, they become dead letters with `reason`. */
                    readonly unhandledSeconds?: number;
                    /** @description For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it. */
                    readonly reason?: string;
                    /** @description For `nack` and `reject`: the error's stack trace. Attempts and dead letters show its first 4000 characters to the operator. */
                    readonly stack?: string;
                    /** @description Instead of `reason`: one for each receipt. */
                    readonly reasons?: readonly string[];
                    /** @description Instead of `stack`: one for each receipt, which may be empty. */
                    readonly stacks?: readonly string[];
                };
                readonly reply: {
                    readonly results: readonly {
                        readonly index: number;
                        /** @enum {boolean} */
                        readonly ok?: true;
                        readonly problem?: {
                            readonly [key: string]: unknown;
                        };
                        /** @description The ack counts, but its result is not kept, for this reason. */
                        readonly resultError?: string;
                        /**
                         * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                         * @enum {boolean}
                         */
                        readonly cancelled?: true;
                    }[];
                };
            };
            /** @description Deletes a scheduled event, also if its command still waits in Kafka. */
            readonly "scheduler.event.cancel.v1": {
                readonly request: {
                    /** @description The topic's name. */
                    readonly topic: string;
                    /** @description The event's CloudEvents id. */
                    readonly id: string;
                    /** @description Each tenant has its own ids. Default: the key's tenant. */
                    readonly tenant?: string;
                    /** @description Needed only if several sources use the id. */
                    readonly source?: string;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                };
                readonly reply: components["schemas"]["Commands"]["catalog.topic.delete.v1"]["reply"];
            };
            /** @description Publishes events at `publishAt`, or after `delaySeconds`. Replies when Postgres has them. */
            readonly "scheduler.events.schedule.v1": {
                readonly request: {
                    /** @description The topic's name. */
                    readonly topic: string;
                    readonly events: readonly {
                        readonly [key: string]: unknown;
                    }[];
                    /**
                     * Format: date-time
                     * @description At most ten years ahead. A time in the past means now, but a change refuses one that is over five minutes old.
                     */
                    readonly publishAt?: string;
                    /** @description From now. */
                    readonly delaySeconds?: number;
                    /** @description Take the place of the event with the same id, also if that has been published. Only an idempotency key makes a repeat harmless. */
                    readonly replace?: boolean;
                };
                readonly reply: {
                    readonly events: readonly {
                        /** @description The event's CloudEvents id, as the request had it. */
                        readonly id: string;
                        readonly source: string;
                        readonly type: string;
                        /** @description The event's `partitionkey`. */
                        readonly key: string | null;
                        readonly tenant: string | null;
                        readonly topic: string;
                        /** @description If the request had an `id`: the id in the topic, which is new for each firing. */
                        readonly eventId?: string;
                        /** @description Every delivery of the event will have this id. */
                        readonly messageId: string;
                        /**
                         * @description From `publishing` on, it is too late for a change.
                         * @enum {string}
                         */
                        readonly status: "waiting" | "publishing" | "published" | "failed";
                        /** @description Why it has failed. */
                        readonly error: {
                            readonly code: string;
                            readonly message: string;
                        } | null;
                        /** Format: date-time */
                        readonly publishAt: string;
                        /** Format: date-time */
                        readonly createdAt: string;
                        /** @description The API key that has scheduled it. */
                        readonly keyId: string;
                        /**
                         * @description Only from POST: an earlier request has scheduled it.
                         * @enum {boolean}
                         */
                        readonly duplicate?: true;
                        /** @description With `duplicate`: the event no longer waits, so this request causes no publication. */
                        readonly warning?: string;
                        /**
                         * @description Only from POST: the status of the event that it has replaced. One that was `publishing` may still arrive.
                         * @enum {string}
                         */
                        readonly replaced?: "waiting" | "publishing" | "published" | "failed";
                        /** @description Only from GET by id, with the scope `consume` or `browse`, until it is published: CloudEvents 1.0, JSON format. */
                        readonly event?: {
                            readonly [key: string]: unknown;
                        };
                    }[];
                };
            };
            /** @description Creates or changes a schedule. The key also needs the scope `publish`. */
            readonly "scheduler.schedule.put.v1": {
                readonly request: {
                    /** @description The schedule's id. */
                    readonly id: string;
                    /** @description Each tenant has its own ids. Default: the key's tenant. */
                    readonly tenant?: string;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                    /** @description Checks the command and returns its result, but stores nothing. */
                    readonly dryRun?: boolean;
                    readonly schedule: {
                        /** @description Minute, hour, day of month, month and day of week. Seconds may stand first. Empty with `everySeconds`. */
                        readonly cron?: string;
                        /** @description Instead of `cron`: a run at each multiple of so many seconds since 1970. */
                        readonly everySeconds?: number | null;
                        readonly topic: string;
                        /** @description A CloudEvent in JSON format, without `id` and `time`: each run has its own. Default `type`: the topic. Default `source`: /schedules/{id}. It may have the options of a job, such as `maxAttempts` and `uniqueKey`. */
                        readonly event: {
                            readonly [key: string]: unknown;
                        };
                        /**
                         * @description An IANA name, such as Europe/Berlin.
                         * @default UTC
                         */
                        readonly timezone?: string | null;
                        /**
                         * @description Which runs Millrace publishes after a downtime: none, the latest one, or all.
                         * @default latest
                         * @enum {string|null}
                         */
                        readonly missed?: "skip" | "latest" | "all" | null;
                    };
                };
                /** ScheduleView */
                readonly reply: {
                    readonly id: string;
                    readonly uid: string;
                    /** @description The tenant of the schedule and of its events. */
                    readonly tenant: string | null;
                    /** @description Minute, hour, day of month, month and day of week. Seconds may stand first. Empty with `everySeconds`. */
                    readonly cron: string;
                    /** @description Instead of `cron`: a run at each multiple of so many seconds since 1970. */
                    readonly everySeconds?: number | null;
                    readonly topic: string;
                    /** @description A CloudEvent in JSON format, without `id` and `time`: each run has its own. Default `type`: the topic. Default `source`: /schedules/{id}. It may have the options of a job, such as `maxAttempts` and `uniqueKey`. */
                    readonly event: {
                        readonly [key: string]: unknown;
                    };
                    /** @description An IANA name, such as Europe/Berlin. */
                    readonly timezone: string;
                    /**
                     * @description Which runs Millrace publishes after a downtime: none, the latest one, or all.
                     * @enum {string}
                     */
                    readonly missed: "skip" | "latest" | "all";
                    /** @enum {string} */
                    readonly status: "active" | "paused";
                    /** @description The next five runs. Empty while the schedule is paused. */
                    readonly nextRuns: readonly string[];
                    readonly lastRun: {
                        /** @description The event's id. It also names the run among the topic's scheduled events. */
                        readonly id: string;
                        /**
                         * Format: date-time
                         * @description When the run was due.
                         */
                        readonly at: string;
                        /** @enum {string} */
                        readonly status: "waiting" | "published" | "failed" | "cancelled";
                        /** @description Why it has failed. */
                        readonly error: {
                            readonly code: string;
                            readonly message: string;
                        } | null;
                    } | null;
                    /** @description The latest period whose runs were not published. */
                    readonly lastSkipped: {
                        /**
                         * Format: date-time
                         * @description The first skipped run.
                         */
                        readonly from: string;
                        /**
                         * Format: date-time
                         * @description Later runs were not skipped.
                         */
                        readonly until: string;
                        /**
                         * @description `missed`: Millrace could not publish in time. `changed`: the schedule was changed or paused while it was catching up.
                         * @enum {string}
                         */
                        readonly reason: "missed" | "changed";
                    } | null;
                    /** Format: date-time */
                    readonly createdAt: string;
                    /** Format: date-time */
                    readonly updatedAt: string;
                };
            };
            /** @description Commits a stream cursor. Fails if another reader has taken over one of its leases. */
            readonly "streams.cursor.commit.v1": {
                readonly request: {
                    /** @description The stream's id. */
                    readonly subscription: string;
                    readonly cursor: string;
                };
                readonly reply: {
                    /** @enum {boolean} */
                    readonly committed: true;
                };
            };
            /** @description Creates a subscription. Without `id`, Millrace generates one. */
            readonly "subscriptions.subscription.create.v1": {
                readonly request: {
                    readonly subscription: {
                        /** @description Default at creation: generated. A tenant's key cannot choose it. */
                        readonly id?: string;
                        /** @description Required without `topics`. */
                        readonly topic?: string;
                        /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
                        readonly topics?: readonly string[] | "portal";
                        /** @enum {string} */
                        readonly kind: "stream" | "queue" | "webhook" | "batch";
                        /** @description For people. Several subscriptions can have the same name. */
                        readonly name?: string | null;
                        /**
                         * @description A CloudEvents filter expression. Default: all events.
                         * @example {
                         *       "prefix": {
                         *         "type": "order."
                         *       }
                         *     }
                         */
                        readonly filter?: {
                            readonly [key: string]: unknown;
                        } | null;
                        /**
                         * @description Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.
                         * @example [
                         *       "x-request-id"
                         *     ]
                         */
                        readonly recordHeaders?: readonly string[] | null;
                        /** @description Immutable. */
                        readonly tenant?: string | null;
                        /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
                        readonly allTenants?: boolean | null;
                        /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
                        readonly raw?: boolean | null;
                        /** @description Shapes the payload of each event that the subscription delivers. */
                        readonly transform?: {
                            /** @description Paths to remove from the data. A name also passes through arrays. */
                            readonly omit?: readonly string[] | null;
                            /** @description The only paths that stay in the data. Not with `omit`. */
                            readonly keep?: readonly string[] | null;
                            /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                            readonly body?: {
                                readonly [key: string]: unknown;
                            } | null;
                        } | null;
                        /** @description A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never. */
                        readonly deadLetterRetentionSeconds?: number | null;
                        /**
                         * @description Where the subscription starts. Converted to offsets at creation. Immutable.
                         * @default latest
                         */
                        readonly start?: ("earliest" | "latest") | {
                            /** Format: date-time */
                            readonly time: string;
                        } | {
                            readonly offsets: {
                                readonly [key: string]: number;
                            };
                        } | {
                            readonly group: string;
                            /**
                             * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                             * @enum {string}
                             */
                            readonly otherwise?: "earliest" | "latest";
                        } | "resume";
                        /** @description For kind `queue`. */
                        readonly queue?: {
                            /** @description How long a worker has a message, unless it asks for another time. */
                            readonly leaseSeconds?: number | null;
                            /** @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it. */
                            readonly delaySeconds?: number | null;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string|null}
                             */
                            readonly ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
                            /** @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`. */
                            readonly priorities?: boolean | null;
                            /** @description Jobs that all workers together may run at a time. */
                            readonly concurrency?: number | null;
                            /** @description Messages that workers receive per second. Null: no limit. */
                            readonly maxPerSecond?: number | null;
                            /** @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000. */
                            readonly breakerThreshold?: number | null;
                            /** @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue. */
                            readonly deadLetterTopic?: string | null;
                            /** @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there. */
                            readonly outcomeTopic?: string | null;
                            /** @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages. */
                            readonly shareOutcomes?: boolean | null;
                            /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
                            readonly resultSeconds?: number | null;
                            /** @description The largest result that is kept, in bytes of JSON. */
                            readonly maxResultBytes?: number | null;
                            /** @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`. */
                            readonly enforceSchemas?: boolean | null;
                            /**
                             * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
                             * @enum {string|null}
                             */
                            readonly payload?: "event" | "record" | null;
                            /** @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change. */
                            readonly consumerGroup?: string | null;
                            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds?: number | null;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            readonly retry?: {
                                /** @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch. */
                                readonly maxAttempts?: number | null;
                                /** @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random. */
                                readonly backoffSeconds?: readonly number[] | null;
                                /** @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number. */
                                readonly maxLostLeases?: number | null;
                            } | null;
                        } | null;
                        /** @description For kind `webhook`. */
                        readonly webhook?: {
                            /**
                             * Format: uri
                             * @description Required, except in a patch.
                             */
                            readonly url?: string;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string|null}
                             */
                            readonly ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
                            /** @description The maximum number of concurrent requests. Null: Millrace finds the limit. */
                            readonly concurrency?: number | null;
                            /** @description The maximum number of requests per second, retries included. Null: no limit. */
                            readonly maxPerSecond?: number | null;
                            readonly timeoutSeconds?: number | null;
                            /** @enum {string|null} */
                            readonly payload?: "standard" | "cloudevents-binary" | "cloudevents-structured" | null;
                            /** @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's. */
                            readonly traceHeaders?: boolean | null;
                            /** @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL. */
                            readonly showInPortal?: boolean | null;
                            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds?: number | null;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            readonly retry?: {
                                /** @description After this many failed attempts, a delivery is dead. 1: no retry. */
                                readonly maxAttempts?: number;
                                /** @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause. */
                                readonly backoffSeconds?: readonly number[] | null;
                                /** @description Share of a pause that is added at random. */
                                readonly jitter?: number | null;
                            } | null;
                            /** @description Null: one by one. */
                            readonly batch?: {
                                /** @description Events in one request. */
                                readonly maxEvents?: number | null;
                                /** @description Bytes of the body. A larger event is sent alone. */
                                readonly maxBytes?: number | null;
                                /** @description How long the first event waits for others. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            /** @description Extra request headers, stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                            readonly headers?: {
                                readonly [key: string]: string;
                            } | null;
                            /** @description Null: no bearer token. */
                            readonly oauth2?: {
                                /**
                                 * Format: uri
                                 * @description The token endpoint.
                                 */
                                readonly tokenUrl?: string | null;
                                readonly clientId?: string | null;
                                /**
                                 * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
                                 * @enum {string|null}
                                 */
                                readonly authentication?: "basic" | "body" | null;
                                /** @description Scopes, separated by spaces. */
                                readonly scope?: string | null;
                                /** @description Further parameters of the token request, such as `audience`. */
                                readonly parameters?: {
                                    readonly [key: string]: string;
                                } | null;
                                /** @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705). */
                                readonly useClientCertificate?: boolean | null;
                                /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly clientSecret?: string | null;
                            } | null;
                            /** @description Null: none. */
                            readonly clientCertificate?: {
                                /** @description PEM: the certificate, followed by its intermediate certificates. */
                                readonly certificate?: string | null;
                                /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
                                readonly ca?: string | null;
                                /** @description Read from the certificate. A request may repeat it, without effect. */
                                readonly subject?: string | null;
                                /**
                                 * Format: date-time
                                 * @description Read from the certificate. A request may repeat it, without effect.
                                 */
                                readonly expiresAt?: string | null;
                                /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly key?: string | null;
                            } | null;
                            /**
                             * @description Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.
                             * @example whsec_…
                             */
                            readonly secret?: string;
                        } | null;
                        /** @description For kind `batch`. */
                        readonly batch?: {
                            /** @description A batch closes when it has this many events. */
                            readonly maxEvents?: number | null;
                            /** @description A batch closes before its file, as it is written, exceeds this size. */
                            readonly maxBytes?: number | null;
                            /** @description A batch closes this long after it got its first event. */
                            readonly maxSeconds?: number | null;
                            /** @description Required, except in a patch. */
                            readonly files?: {
                                /**
                                 * @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. Required, except in a patch.
                                 * @example s3://lake/events
                                 */
                                readonly url?: string | null;
                                /** @enum {string|null} */
                                readonly format?: "ndjson" | "parquet" | null;
                                /**
                                 * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
                                 * @enum {string|null}
                                 */
                                readonly compression?: "gzip" | "snappy" | "zstd" | null;
                                /**
                                 * @description The period that each folder holds, in UTC.
                                 * @enum {string|null}
                                 */
                                readonly partitionBy?: "hour" | "day" | "none" | null;
                                /** @description Whether a complete folder gets an empty file `_SUCCESS`. */
                                readonly successMarker?: boolean | null;
                                readonly s3?: {
                                    /** @description Null: Amazon's endpoint of the region. */
                                    readonly endpoint?: string | null;
                                    readonly region?: string | null;
                                    /** @description Whether the bucket is part of the path instead of the host name. Default: true with an `endpoint`, or if the bucket has `.` or `_` in its name. */
                                    readonly pathStyle?: boolean | null;
                                    /** @description Signs with the AWS role of Millrace's machine, instead of an access key. Only an admin key may set it, or change where it writes. */
                                    readonly machineRole?: boolean | null;
                                    /** @description Required without `machineRole`, except in an update that keeps the URL and the endpoint. */
                                    readonly accessKeyId?: string | null;
                                    /** @description Required with `accessKeyId`. */
                                    readonly secretAccessKey?: string | null;
                                    /** @description For temporary credentials. */
                                    readonly sessionToken?: string | null;
                                } | null;
                            } | null;
                        } | null;
                    };
                    /** @description Checks the command and returns its result, but stores nothing. */
                    readonly dryRun?: boolean;
                };
                /** SubscriptionView */
                readonly reply: {
                    readonly uid: string;
                    readonly id: string;
                    readonly name: string | null;
                    /** @description With `topics`: one of them. */
                    readonly topic: string;
                    /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
                    readonly topics?: readonly string[] | "portal";
                    /** @description With `topics`: those whose new events it gets. */
                    readonly currentTopics?: readonly string[];
                    /** @enum {string} */
                    readonly kind: "stream" | "queue" | "webhook" | "batch";
                    readonly filter: {
                        readonly [key: string]: unknown;
                    } | null;
                    readonly tenant: string | null;
                    readonly allTenants: boolean;
                    readonly raw: boolean;
                    readonly transform: {
                        /** @description Paths to remove from the data. A name also passes through arrays. */
                        readonly omit?: readonly string[] | null;
                        /** @description The only paths that stay in the data. Not with `omit`. */
                        readonly keep?: readonly string[] | null;
                        /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                        readonly body?: {
                            readonly [key: string]: unknown;
                        } | null;
                    } | null;
                    readonly deadLetterRetentionSeconds: number | null;
                    /** @description As requested. */
                    readonly start: ("earliest" | "latest") | {
                        /** Format: date-time */
                        readonly time: string;
                    } | {
                        readonly offsets: {
                            readonly [key: string]: number;
                        };
                    } | {
                        readonly group: string;
                        /**
                         * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                         * @enum {string}
                         */
                        readonly otherwise?: "earliest" | "latest";
                    };
                    /** @description The start as offsets by partition. */
                    readonly startOffsets: {
                        readonly [key: string]: number;
                    };
                    /** @description Kafka headers that events are delivered with. */
                    readonly recordHeaders: readonly string[];
                    /**
                     * QueueView
                     * @description Only for kind `queue`.
                     */
                    readonly queue: {
                        /** @description How long a worker has a message, unless it asks for another time. */
                        readonly leaseSeconds: number;
                        /** @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it. */
                        readonly delaySeconds: number;
                        /**
                         * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                         * @enum {string}
                         */
                        readonly ordering: "none" | "key" | "partition" | "key-or-partition";
                        /** @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`. */
                        readonly priorities: boolean;
                        /** @description Jobs that all workers together may run at a time. */
                        readonly concurrency: number;
                        /** @description Messages that workers receive per second. Null: no limit. */
                        readonly maxPerSecond: number | null;
                        /** @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000. */
                        readonly breakerThreshold: number | null;
                        /** @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue. */
                        readonly deadLetterTopic: string | null;
                        /** @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there. */
                        readonly outcomeTopic: string | null;
                        /** @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages. */
                        readonly shareOutcomes: boolean;
                        /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
                        readonly resultSeconds: number | null;
                        /** @description The largest result that is kept, in bytes of JSON. */
                        readonly maxResultBytes: number;
                        /** @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`. */
                        readonly enforceSchemas: boolean | null;
                        /**
                         * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
                         * @enum {string}
                         */
                        readonly payload: "event" | "record";
                        /** @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change. */
                        readonly consumerGroup: string | null;
                        /** QueueRetryView */
                        readonly retry: {
                            /** @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch. */
                            readonly maxAttempts: number | null;
                            /** @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random. */
                            readonly backoffSeconds: readonly number[];
                            /** @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number. */
                            readonly maxLostLeases: number | null;
                        };
                        /**
                         * GroupLimitView
                         * @description Limits for each tenant. They do not apply to events without a tenant. Null: none.
                         */
                        readonly perTenant?: {
                            /** @description Deliveries that run at the same time. Null: no limit. */
                            readonly concurrency: number | null;
                            /** @description Deliveries that start per second, retries included. Null: no limit. */
                            readonly maxPerSecond: number | null;
                        } | null;
                        /**
                         * GroupLimitView
                         * @description Limits for each key of a tenant. They do not apply to events without a key. Null: none.
                         */
                        readonly perKey?: {
                            /** @description Deliveries that run at the same time. Null: no limit. */
                            readonly concurrency: number | null;
                            /** @description Deliveries that start per second, retries included. Null: no limit. */
                            readonly maxPerSecond: number | null;
                        } | null;
                        /**
                         * DebounceView
                         * @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off.
                         */
                        readonly debounce?: {
                            /** @description How long a key must be quiet. Required, except in a patch. */
                            readonly seconds: number;
                            /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                            readonly maxSeconds: number;
                        } | null;
                    } | null;
                    /**
                     * WebhookView
                     * @description Only for kind `webhook`.
                     */
                    readonly webhook: {
                        readonly url: string;
                        /**
                         * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                         * @enum {string}
                         */
                        readonly ordering: "none" | "key" | "partition" | "key-or-partition";
                        /** @description The maximum number of concurrent requests. Null: Millrace finds the limit. */
                        readonly concurrency: number | null;
                        /** @description The maximum number of requests per second, retries included. Null: no limit. */
                        readonly maxPerSecond: number | null;
                        readonly timeoutSeconds: number;
                        /** @enum {string} */
                        readonly payload: "standard" | "cloudevents-binary" | "cloudevents-structured";
                        /** @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's. */
                        readonly traceHeaders: boolean | null;
                        /** @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL. */
                        readonly showInPortal: boolean;
                        /**
                         * GroupLimitView
                         * @description Limits for each tenant. They do not apply to events without a tenant. Null: none.
                         */
                        readonly perTenant?: {
                            /** @description Deliveries that run at the same time. Null: no limit. */
                            readonly concurrency: number | null;
                            /** @description Deliveries that start per second, retries included. Null: no limit. */
                            readonly maxPerSecond: number | null;
                        } | null;
                        /**
                         * GroupLimitView
                         * @description Limits for each key of a tenant. They do not apply to events without a key. Null: none.
                         */
                        readonly perKey?: {
                            /** @description Deliveries that run at the same time. Null: no limit. */
                            readonly concurrency: number | null;
                            /** @description Deliveries that start per second, retries included. Null: no limit. */
                            readonly maxPerSecond: number | null;
                        } | null;
                        /**
                         * DebounceView
                         * @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off.
                         */
                        readonly debounce?: {
                            /** @description How long a key must be quiet. Required, except in a patch. */
                            readonly seconds: number;
                            /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                            readonly maxSeconds: number;
                        } | null;
                        /** RetryView */
                        readonly retry: {
                            /** @description After this many failed attempts, a delivery is dead. 1: no retry. */
                            readonly maxAttempts: number;
                            /** @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause. */
                            readonly backoffSeconds: readonly number[];
                            /** @description Share of a pause that is added at random. */
                            readonly jitter: number;
                        };
                        /**
                         * WebhookBatchView
                         * @description Null: one by one.
                         */
                        readonly batch: {
                            /** @description Events in one request. */
                            readonly maxEvents: number;
                            /** @description Bytes of the body. A larger event is sent alone. */
                            readonly maxBytes: number;
                            /** @description How long the first event waits for others. */
                            readonly maxSeconds: number;
                        } | null;
                        /** @description Extra request headers by lower-case name. Each value is `[hidden]`. */
                        readonly headers: {
                            readonly [key: string]: string;
                        };
                        /**
                         * WebhookOAuth2View
                         * @description Gets a bearer token for the requests. Null: none.
                         */
                        readonly oauth2: {
                            /**
                             * Format: uri
                             * @description The token endpoint.
                             */
                            readonly tokenUrl: string;
                            readonly clientId: string;
                            /**
                             * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
                             * @enum {string}
                             */
                            readonly authentication: "basic" | "body";
                            /** @description Scopes, separated by spaces. */
                            readonly scope: string | null;
                            /** @description Further parameters of the token request, such as `audience`. */
                            readonly parameters: {
                                readonly [key: string]: string;
                            };
                            /** @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705). */
                            readonly useClientCertificate: boolean;
                            /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                            readonly clientSecret: string;
                        } | null;
                        /**
                         * WebhookClientCertificateView
                         * @description For mutual TLS. Null: none.
                         */
                        readonly clientCertificate: {
                            /** @description PEM: the certificate, followed by its intermediate certificates. */
                            readonly certificate: string;
                            /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
                            readonly ca: string | null;
                            /** @description Read from the certificate. A request may repeat it, without effect. */
                            readonly subject: string;
                            /**
                             * Format: date-time
                             * @description Read from the certificate. A request may repeat it, without effect.
                             */
                            readonly expiresAt: string;
                            /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                            readonly key: string;
                        } | null;
                    } | null;
                    /**
                     * BatchView
                     * @description Only for kind `batch`.
                     */
                    readonly batch: {
                        /** @description A batch closes when it has this many events. */
                        readonly maxEvents: number;
                        /** @description A batch closes before its file, as it is written, exceeds this size. */
                        readonly maxBytes: number;
                        /** @description A batch closes this long after it got its first event. */
                        readonly maxSeconds: number;
                        /** FilesView */
                        readonly files: {
                            /** @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. */
                            readonly url: string;
                            /** @enum {string} */
                            readonly format: "ndjson" | "parquet";
                            /**
                             * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
                             * @enum {string}
                             */
                            readonly compression: "gzip" | "snappy" | "zstd";
                            /**
                             * @description The period that each folder holds, in UTC.
                             * @enum {string}
                             */
                            readonly partitionBy: "hour" | "day" | "none";
                            /** @description Whether a complete folder gets an empty file `_SUCCESS`. */
                            readonly successMarker: boolean;
                            /**
                             * S3View
                             * @description Null for a directory.
                             */
                            readonly s3: {
                                /** @description Null: Amazon's endpoint of the region. */
                                readonly endpoint: string | null;
                                readonly region: string;
                                /** @description Whether the bucket is part of the path instead of the host name. */
                                readonly pathStyle: boolean;
                                /** @description Signs with the AWS role of Millrace's machine, instead of an access key. */
                                readonly machineRole?: boolean;
                            } | null;
                        };
                    } | null;
                    /** @enum {string} */
                    readonly status: "active" | "paused" | "disabled" | "broken";
                    readonly reason: string | null;
                    /** Format: date-time */
                    readonly since: string;
                    /** Format: date-time */
                    readonly createdAt: string;
                    /** HealthView */
                    readonly health: {
                        /** @enum {string} */
                        readonly state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
                        /**
                         * @description Null: there is nothing to say.
                         * @enum {string|null}
                         */
                        readonly reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
                        /** @description The reason in words. */
                        readonly message: string | null;
                        /**
                         * Format: date-time
                         * @description When this state began.
                         */
                        readonly since: string;
                        /**
                         * Format: date-time
                         * @description From this time, the topic's retention may delete events that still wait. An estimate.
                         */
                        readonly losesAt: string | null;
                        /** @description Its latest loss of events. */
                        readonly lastGap: {
                            /** Format: date-time */
                            readonly at: string;
                            readonly reasons: readonly ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                            /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                            readonly events: number;
                        } | null;
                        /**
                         * Format: date-time
                         * @description Only if a webhook's client certificate expires soon, or has expired.
                         */
                        readonly certificateExpiresAt?: string;
                        /** @description Only if its stored failures take half of their share, or more: that fact in words. */
                        readonly storageWarning?: string;
                        /** @description Only if it is ordered by key, and got events without one in the last day. */
                        readonly orderWarning?: string;
                        /** @description Only in a subscription's own view, if it matches none of a topic's sampled plain records for lack of a tenant or a type. */
                        readonly matchWarning?: string;
                    };
                };
            };
            /** @description Deletes a subscription with its positions, gaps and dead letters. */
            readonly "subscriptions.subscription.delete.v1": {
                readonly request: {
                    /** @description The subscription's id. */
                    readonly id: string;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                    /** @description Deletes a batch subscription without writing its last events. */
                    readonly force?: boolean;
                };
                readonly reply: components["schemas"]["Commands"]["catalog.topic.delete.v1"]["reply"];
            };
            /** @description Returns a subscription's definition, status and health, without its secrets. */
            readonly "subscriptions.subscription.get.v1": {
                readonly request: {
                    /** @description The subscription's id. */
                    readonly id: string;
                };
                readonly reply: components["schemas"]["Commands"]["subscriptions.subscription.create.v1"]["reply"];
            };
            /** @description Returns a page of the subscriptions that the key may see, sorted by id. */
            readonly "subscriptions.subscription.list.v1": {
                readonly request: {
                    /**
                     * @description A page has fewer items if they do not fit a record. Follow `nextCursor`.
                     * @default 50
                     */
                    readonly limit?: number;
                    /** @description `nextCursor` of the previous page. */
                    readonly cursor?: string;
                    /** @description Only subscriptions of this topic. */
                    readonly topic?: string;
                    /** @description Only those whose id, name, topic, tenant, webhook host or URL of files contains this text, in any case. */
                    readonly q?: string;
                    /** @description Only those with this name. */
                    readonly name?: string;
                    /** @description Only those of this tenant. */
                    readonly tenant?: string;
                    /**
                     * @description Only those of this kind.
                     * @enum {string}
                     */
                    readonly kind?: "stream" | "queue" | "webhook" | "batch";
                    /**
                     * @description Only those with this status.
                     * @enum {string}
                     */
                    readonly status?: "active" | "paused" | "disabled" | "broken";
                    /**
                     * @description Only those whose health has this state.
                     * @enum {string}
                     */
                    readonly health?: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
                };
                /** SubscriptionPageView */
                readonly reply: {
                    readonly data: readonly {
                        readonly uid: string;
                        readonly id: string;
                        readonly name: string | null;
                        /** @description With `topics`: one of them. */
                        readonly topic: string;
                        /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
                        readonly topics?: readonly string[] | "portal";
                        /** @description With `topics`: those whose new events it gets. */
                        readonly currentTopics?: readonly string[];
                        /** @enum {string} */
                        readonly kind: "stream" | "queue" | "webhook" | "batch";
                        readonly filter: {
                            readonly [key: string]: unknown;
                        } | null;
                        readonly tenant: string | null;
                        readonly allTenants: boolean;
                        readonly raw: boolean;
                        readonly transform: {
                            /** @description Paths to remove from the data. A name also passes through arrays. */
                            readonly omit?: readonly string[] | null;
                            /** @description The only paths that stay in the data. Not with `omit`. */
                            readonly keep?: readonly string[] | null;
                            /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                            readonly body?: {
                                readonly [key: string]: unknown;
                            } | null;
                        } | null;
                        readonly deadLetterRetentionSeconds: number | null;
                        /** @description As requested. */
                        readonly start: ("earliest" | "latest") | {
                            /** Format: date-time */
                            readonly time: string;
                        } | {
                            readonly offsets: {
                                readonly [key: string]: number;
                            };
                        } | {
                            readonly group: string;
                            /**
                             * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                             * @enum {string}
                             */
                            readonly otherwise?: "earliest" | "latest";
                        };
                        /** @description The start as offsets by partition. */
                        readonly startOffsets: {
                            readonly [key: string]: number;
                        };
                        /** @description Kafka headers that events are delivered with. */
                        readonly recordHeaders: readonly string[];
                        /**
                         * QueueView
                         * @description Only for kind `queue`.
                         */
                        readonly queue: {
                            /** @description How long a worker has a message, unless it asks for another time. */
                            readonly leaseSeconds: number;
                            /** @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it. */
                            readonly delaySeconds: number;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string}
                             */
                            readonly ordering: "none" | "key" | "partition" | "key-or-partition";
                            /** @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`. */
                            readonly priorities: boolean;
                            /** @description Jobs that all workers together may run at a time. */
                            readonly concurrency: number;
                            /** @description Messages that workers receive per second. Null: no limit. */
                            readonly maxPerSecond: number | null;
                            /** @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000. */
                            readonly breakerThreshold: number | null;
                            /** @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue. */
                            readonly deadLetterTopic: string | null;
                            /** @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there. */
                            readonly outcomeTopic: string | null;
                            /** @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages. */
                            readonly shareOutcomes: boolean;
                            /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
                            readonly resultSeconds: number | null;
                            /** @description The largest result that is kept, in bytes of JSON. */
                            readonly maxResultBytes: number;
                            /** @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`. */
                            readonly enforceSchemas: boolean | null;
                            /**
                             * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
                             * @enum {string}
                             */
                            readonly payload: "event" | "record";
                            /** @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change. */
                            readonly consumerGroup: string | null;
                            /** QueueRetryView */
                            readonly retry: {
                                /** @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch. */
                                readonly maxAttempts: number | null;
                                /** @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random. */
                                readonly backoffSeconds: readonly number[];
                                /** @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number. */
                                readonly maxLostLeases: number | null;
                            };
                            /**
                             * GroupLimitView
                             * @description Limits for each tenant. They do not apply to events without a tenant. Null: none.
                             */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond: number | null;
                            } | null;
                            /**
                             * GroupLimitView
                             * @description Limits for each key of a tenant. They do not apply to events without a key. Null: none.
                             */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond: number | null;
                            } | null;
                            /**
                             * DebounceView
                             * @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off.
                             */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds: number;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds: number;
                            } | null;
                        } | null;
                        /**
                         * WebhookView
                         * @description Only for kind `webhook`.
                         */
                        readonly webhook: {
                            readonly url: string;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string}
                             */
                            readonly ordering: "none" | "key" | "partition" | "key-or-partition";
                            /** @description The maximum number of concurrent requests. Null: Millrace finds the limit. */
                            readonly concurrency: number | null;
                            /** @description The maximum number of requests per second, retries included. Null: no limit. */
                            readonly maxPerSecond: number | null;
                            readonly timeoutSeconds: number;
                            /** @enum {string} */
                            readonly payload: "standard" | "cloudevents-binary" | "cloudevents-structured";
                            /** @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's. */
                            readonly traceHeaders: boolean | null;
                            /** @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL. */
                            readonly showInPortal: boolean;
                            /**
                             * GroupLimitView
                             * @description Limits for each tenant. They do not apply to events without a tenant. Null: none.
                             */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond: number | null;
                            } | null;
                            /**
                             * GroupLimitView
                             * @description Limits for each key of a tenant. They do not apply to events without a key. Null: none.
                             */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond: number | null;
                            } | null;
                            /**
                             * DebounceView
                             * @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off.
                             */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds: number;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds: number;
                            } | null;
                            /** RetryView */
                            readonly retry: {
                                /** @description After this many failed attempts, a delivery is dead. 1: no retry. */
                                readonly maxAttempts: number;
                                /** @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause. */
                                readonly backoffSeconds: readonly number[];
                                /** @description Share of a pause that is added at random. */
                                readonly jitter: number;
                            };
                            /**
                             * WebhookBatchView
                             * @description Null: one by one.
                             */
                            readonly batch: {
                                /** @description Events in one request. */
                                readonly maxEvents: number;
                                /** @description Bytes of the body. A larger event is sent alone. */
                                readonly maxBytes: number;
                                /** @description How long the first event waits for others. */
                                readonly maxSeconds: number;
                            } | null;
                            /** @description Extra request headers by lower-case name. Each value is `[hidden]`. */
                            readonly headers: {
                                readonly [key: string]: string;
                            };
                            /**
                             * WebhookOAuth2View
                             * @description Gets a bearer token for the requests. Null: none.
                             */
                            readonly oauth2: {
                                /**
                                 * Format: uri
                                 * @description The token endpoint.
                                 */
                                readonly tokenUrl: string;
                                readonly clientId: string;
                                /**
                                 * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
                                 * @enum {string}
                                 */
                                readonly authentication: "basic" | "body";
                                /** @description Scopes, separated by spaces. */
                                readonly scope: string | null;
                                /** @description Further parameters of the token request, such as `audience`. */
                                readonly parameters: {
                                    readonly [key: string]: string;
                                };
                                /** @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705). */
                                readonly useClientCertificate: boolean;
                                /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly clientSecret: string;
                            } | null;
                            /**
                             * WebhookClientCertificateView
                             * @description For mutual TLS. Null: none.
                             */
                            readonly clientCertificate: {
                                /** @description PEM: the certificate, followed by its intermediate certificates. */
                                readonly certificate: string;
                                /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
                                readonly ca: string | null;
                                /** @description Read from the certificate. A request may repeat it, without effect. */
                                readonly subject: string;
                                /**
                                 * Format: date-time
                                 * @description Read from the certificate. A request may repeat it, without effect.
                                 */
                                readonly expiresAt: string;
                                /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly key: string;
                            } | null;
                        } | null;
                        /**
                         * BatchView
                         * @description Only for kind `batch`.
                         */
                        readonly batch: {
                            /** @description A batch closes when it has this many events. */
                            readonly maxEvents: number;
                            /** @description A batch closes before its file, as it is written, exceeds this size. */
                            readonly maxBytes: number;
                            /** @description A batch closes this long after it got its first event. */
                            readonly maxSeconds: number;
                            /** FilesView */
                            readonly files: {
                                /** @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. */
                                readonly url: string;
                                /** @enum {string} */
                                readonly format: "ndjson" | "parquet";
                                /**
                                 * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
                                 * @enum {string}
                                 */
                                readonly compression: "gzip" | "snappy" | "zstd";
                                /**
                                 * @description The period that each folder holds, in UTC.
                                 * @enum {string}
                                 */
                                readonly partitionBy: "hour" | "day" | "none";
                                /** @description Whether a complete folder gets an empty file `_SUCCESS`. */
                                readonly successMarker: boolean;
                                /**
                                 * S3View
                                 * @description Null for a directory.
                                 */
                                readonly s3: {
                                    /** @description Null: Amazon's endpoint of the region. */
                                    readonly endpoint: string | null;
                                    readonly region: string;
                                    /** @description Whether the bucket is part of the path instead of the host name. */
                                    readonly pathStyle: boolean;
                                    /** @description Signs with the AWS role of Millrace's machine, instead of an access key. */
                                    readonly machineRole?: boolean;
                                } | null;
                            };
                        } | null;
                        /** @enum {string} */
                        readonly status: "active" | "paused" | "disabled" | "broken";
                        readonly reason: string | null;
                        /** Format: date-time */
                        readonly since: string;
                        /** Format: date-time */
                        readonly createdAt: string;
                        /** HealthView */
                        readonly health: {
                            /** @enum {string} */
                            readonly state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
                            /**
                             * @description Null: there is nothing to say.
                             * @enum {string|null}
                             */
                            readonly reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
                            /** @description The reason in words. */
                            readonly message: string | null;
                            /**
                             * Format: date-time
                             * @description When this state began.
                             */
                            readonly since: string;
                            /**
                             * Format: date-time
                             * @description From this time, the topic's retention may delete events that still wait. An estimate.
                             */
                            readonly losesAt: string | null;
                            /** @description Its latest loss of events. */
                            readonly lastGap: {
                                /** Format: date-time */
                                readonly at: string;
                                readonly reasons: readonly ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                                /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                                readonly events: number;
                            } | null;
                            /**
                             * Format: date-time
                             * @description Only if a webhook's client certificate expires soon, or has expired.
                             */
                            readonly certificateExpiresAt?: string;
                            /** @description Only if its stored failures take half of their share, or more: that fact in words. */
                            readonly storageWarning?: string;
                            /** @description Only if it is ordered by key, and got events without one in the last day. */
                            readonly orderWarning?: string;
                            /** @description Only in a subscription's own view, if it matches none of a topic's sampled plain records for lack of a tenant or a type. */
                            readonly matchWarning?: string;
                        };
                    }[];
                    readonly nextCursor: string | null;
                };
            };
            /** @description Pauses a subscription. */
            readonly "subscriptions.subscription.pause.v1": {
                readonly request: {
                    /** @description The subscription's id. */
                    readonly id: string;
                };
                readonly reply: components["schemas"]["Commands"]["subscriptions.subscription.create.v1"]["reply"];
            };
            /** @description Creates or replaces a subscription. It never moves a position, rotates a secret or ends a pause. */
            readonly "subscriptions.subscription.put.v1": {
                readonly request: {
                    /** @description The subscription's id. */
                    readonly id: string;
                    readonly subscription: {
                        /** @description Default at creation: generated. A tenant's key cannot choose it. */
                        readonly id?: string;
                        /** @description Required without `topics`. */
                        readonly topic?: string;
                        /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
                        readonly topics?: readonly string[] | "portal";
                        /** @enum {string} */
                        readonly kind: "stream" | "queue" | "webhook" | "batch";
                        /** @description For people. Several subscriptions can have the same name. */
                        readonly name?: string | null;
                        /**
                         * @description A CloudEvents filter expression. Default: all events.
                         * @example {
                         *       "prefix": {
                         *         "type": "order."
                         *       }
                         *     }
                         */
                        readonly filter?: {
                            readonly [key: string]: unknown;
                        } | null;
                        /**
                         * @description Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.
                         * @example [
                         *       "x-request-id"
                         *     ]
                         */
                        readonly recordHeaders?: readonly string[] | null;
                        /** @description Immutable. */
                        readonly tenant?: string | null;
                        /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
                        readonly allTenants?: boolean | null;
                        /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
                        readonly raw?: boolean | null;
                        /** @description Shapes the payload of each event that the subscription delivers. */
                        readonly transform?: {
                            /** @description Paths to remove from the data. A name also passes through arrays. */
                            readonly omit?: readonly string[] | null;
                            /** @description The only paths that stay in the data. Not with `omit`. */
                            readonly keep?: readonly string[] | null;
                            /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                            readonly body?: {
                                readonly [key: string]: unknown;
                            } | null;
                        } | null;
                        /** @description A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never. */
                        readonly deadLetterRetentionSeconds?: number | null;
                        /**
                         * @description Where the subscription starts. Converted to offsets at creation. Immutable.
                         * @default latest
                         */
                        readonly start?: ("earliest" | "latest") | {
                            /** Format: date-time */
                            readonly time: string;
                        } | {
                            readonly offsets: {
                                readonly [key: string]: number;
                            };
                        } | {
                            readonly group: string;
                            /**
                             * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                             * @enum {string}
                             */
                            readonly otherwise?: "earliest" | "latest";
                        } | "resume";
                        /** @description For kind `queue`. */
                        readonly queue?: {
                            /** @description How long a worker has a message, unless it asks for another time. */
                            readonly leaseSeconds?: number | null;
                            /** @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it. */
                            readonly delaySeconds?: number | null;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string|null}
                             */
                            readonly ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
                            /** @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`. */
                            readonly priorities?: boolean | null;
                            /** @description Jobs that all workers together may run at a time. */
                            readonly concurrency?: number | null;
                            /** @description Messages that workers receive per second. Null: no limit. */
                            readonly maxPerSecond?: number | null;
                            /** @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000. */
                            readonly breakerThreshold?: number | null;
                            /** @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue. */
                            readonly deadLetterTopic?: string | null;
                            /** @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there. */
                            readonly outcomeTopic?: string | null;
                            /** @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages. */
                            readonly shareOutcomes?: boolean | null;
                            /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
                            readonly resultSeconds?: number | null;
                            /** @description The largest result that is kept, in bytes of JSON. */
                            readonly maxResultBytes?: number | null;
                            /** @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`. */
                            readonly enforceSchemas?: boolean | null;
                            /**
                             * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
                             * @enum {string|null}
                             */
                            readonly payload?: "event" | "record" | null;
                            /** @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change. */
                            readonly consumerGroup?: string | null;
                            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds?: number | null;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            readonly retry?: {
                                /** @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch. */
                                readonly maxAttempts?: number | null;
                                /** @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random. */
                                readonly backoffSeconds?: readonly number[] | null;
                                /** @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number. */
                                readonly maxLostLeases?: number | null;
                            } | null;
                        } | null;
                        /** @description For kind `webhook`. */
                        readonly webhook?: {
                            /**
                             * Format: uri
                             * @description Required, except in a patch.
                             */
                            readonly url?: string;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string|null}
                             */
                            readonly ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
                            /** @description The maximum number of concurrent requests. Null: Millrace finds the limit. */
                            readonly concurrency?: number | null;
                            /** @description The maximum number of requests per second, retries included. Null: no limit. */
                            readonly maxPerSecond?: number | null;
                            readonly timeoutSeconds?: number | null;
                            /** @enum {string|null} */
                            readonly payload?: "standard" | "cloudevents-binary" | "cloudevents-structured" | null;
                            /** @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's. */
                            readonly traceHeaders?: boolean | null;
                            /** @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL. */
                            readonly showInPortal?: boolean | null;
                            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds?: number | null;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            readonly retry?: {
                                /** @description After this many failed attempts, a delivery is dead. 1: no retry. */
                                readonly maxAttempts?: number;
                                /** @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause. */
                                readonly backoffSeconds?: readonly number[] | null;
                                /** @description Share of a pause that is added at random. */
                                readonly jitter?: number | null;
                            } | null;
                            /** @description Null: one by one. */
                            readonly batch?: {
                                /** @description Events in one request. */
                                readonly maxEvents?: number | null;
                                /** @description Bytes of the body. A larger event is sent alone. */
                                readonly maxBytes?: number | null;
                                /** @description How long the first event waits for others. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            /** @description Extra request headers, stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                            readonly headers?: {
                                readonly [key: string]: string;
                            } | null;
                            /** @description Null: no bearer token. */
                            readonly oauth2?: {
                                /**
                                 * Format: uri
                                 * @description The token endpoint.
                                 */
                                readonly tokenUrl?: string | null;
                                readonly clientId?: string | null;
                                /**
                                 * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
                                 * @enum {string|null}
                                 */
                                readonly authentication?: "basic" | "body" | null;
                                /** @description Scopes, separated by spaces. */
                                readonly scope?: string | null;
                                /** @description Further parameters of the token request, such as `audience`. */
                                readonly parameters?: {
                                    readonly [key: string]: string;
                                } | null;
                                /** @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705). */
                                readonly useClientCertificate?: boolean | null;
                                /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly clientSecret?: string | null;
                            } | null;
                            /** @description Null: none. */
                            readonly clientCertificate?: {
                                /** @description PEM: the certificate, followed by its intermediate certificates. */
                                readonly certificate?: string | null;
                                /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
                                readonly ca?: string | null;
                                /** @description Read from the certificate. A request may repeat it, without effect. */
                                readonly subject?: string | null;
                                /**
                                 * Format: date-time
                                 * @description Read from the certificate. A request may repeat it, without effect.
                                 */
                                readonly expiresAt?: string | null;
                                /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly key?: string | null;
                            } | null;
                            /**
                             * @description Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.
                             * @example whsec_…
                             */
                            readonly secret?: string;
                        } | null;
                        /** @description For kind `batch`. */
                        readonly batch?: {
                            /** @description A batch closes when it has this many events. */
                            readonly maxEvents?: number | null;
                            /** @description A batch closes before its file, as it is written, exceeds this size. */
                            readonly maxBytes?: number | null;
                            /** @description A batch closes this long after it got its first event. */
                            readonly maxSeconds?: number | null;
                            /** @description Required, except in a patch. */
                            readonly files?: {
                                /**
                                 * @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. Required, except in a patch.
                                 * @example s3://lake/events
                                 */
                                readonly url?: string | null;
                                /** @enum {string|null} */
                                readonly format?: "ndjson" | "parquet" | null;
                                /**
                                 * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
                                 * @enum {string|null}
                                 */
                                readonly compression?: "gzip" | "snappy" | "zstd" | null;
                                /**
                                 * @description The period that each folder holds, in UTC.
                                 * @enum {string|null}
                                 */
                                readonly partitionBy?: "hour" | "day" | "none" | null;
                                /** @description Whether a complete folder gets an empty file `_SUCCESS`. */
                                readonly successMarker?: boolean | null;
                                readonly s3?: {
                                    /** @description Null: Amazon's endpoint of the region. */
                                    readonly endpoint?: string | null;
                                    readonly region?: string | null;
                                    /** @description Whether the bucket is part of the path instead of the host name. Default: true with an `endpoint`, or if the bucket has `.` or `_` in its name. */
                                    readonly pathStyle?: boolean | null;
                                    /** @description Signs with the AWS role of Millrace's machine, instead of an access key. Only an admin key may set it, or change where it writes. */
                                    readonly machineRole?: boolean | null;
                                    /** @description Required without `machineRole`, except in an update that keeps the URL and the endpoint. */
                                    readonly accessKeyId?: string | null;
                                    /** @description Required with `accessKeyId`. */
                                    readonly secretAccessKey?: string | null;
                                    /** @description For temporary credentials. */
                                    readonly sessionToken?: string | null;
                                } | null;
                            } | null;
                        } | null;
                    };
                    /** @description Checks the command and returns its result, but stores nothing. */
                    readonly dryRun?: boolean;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                };
                readonly reply: components["schemas"]["Commands"]["subscriptions.subscription.create.v1"]["reply"];
            };
            /** @description Resumes a paused or disabled subscription. */
            readonly "subscriptions.subscription.resume.v1": {
                readonly request: {
                    /** @description The subscription's id. */
                    readonly id: string;
                };
                readonly reply: components["schemas"]["Commands"]["subscriptions.subscription.create.v1"]["reply"];
            };
            /** @description Applies a JSON merge patch to a subscription. Omitted fields keep their values. */
            readonly "subscriptions.subscription.update.v1": {
                readonly request: {
                    /** @description The subscription's id. */
                    readonly id: string;
                    readonly patch: {
                        /** @description Immutable. */
                        readonly id?: string;
                        /** @description Immutable. */
                        readonly topic?: string;
                        /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
                        readonly topics?: readonly string[] | "portal";
                        /**
                         * @description Immutable.
                         * @enum {string}
                         */
                        readonly kind?: "stream" | "queue" | "webhook" | "batch";
                        /** @description For people. Several subscriptions can have the same name. */
                        readonly name?: string | null;
                        /**
                         * @description A CloudEvents filter expression. Default: all events.
                         * @example {
                         *       "prefix": {
                         *         "type": "order."
                         *       }
                         *     }
                         */
                        readonly filter?: {
                            readonly [key: string]: unknown;
                        } | null;
                        /**
                         * @description Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.
                         * @example [
                         *       "x-request-id"
                         *     ]
                         */
                        readonly recordHeaders?: readonly string[] | null;
                        /** @description Immutable. */
                        readonly tenant?: string | null;
                        /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
                        readonly allTenants?: boolean | null;
                        /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
                        readonly raw?: boolean | null;
                        /** @description Shapes the payload of each event that the subscription delivers. */
                        readonly transform?: {
                            /** @description Paths to remove from the data. A name also passes through arrays. */
                            readonly omit?: readonly string[] | null;
                            /** @description The only paths that stay in the data. Not with `omit`. */
                            readonly keep?: readonly string[] | null;
                            /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                            readonly body?: {
                                readonly [key: string]: unknown;
                            } | null;
                        } | null;
                        /** @description A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never. */
                        readonly deadLetterRetentionSeconds?: number | null;
                        /**
                         * @description Where the subscription starts. Converted to offsets at creation. Immutable.
                         * @default latest
                         */
                        readonly start?: ("earliest" | "latest") | {
                            /** Format: date-time */
                            readonly time: string;
                        } | {
                            readonly offsets: {
                                readonly [key: string]: number;
                            };
                        } | {
                            readonly group: string;
                            /**
                             * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                             * @enum {string}
                             */
                            readonly otherwise?: "earliest" | "latest";
                        } | "resume";
                        /** @description For kind `queue`. */
                        readonly queue?: {
                            /** @description How long a worker has a message, unless it asks for another time. */
                            readonly leaseSeconds?: number | null;
                            /** @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it. */
                            readonly delaySeconds?: number | null;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string|null}
                             */
                            readonly ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
                            /** @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`. */
                            readonly priorities?: boolean | null;
                            /** @description Jobs that all workers together may run at a time. */
                            readonly concurrency?: number | null;
                            /** @description Messages that workers receive per second. Null: no limit. */
                            readonly maxPerSecond?: number | null;
                            /** @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000. */
                            readonly breakerThreshold?: number | null;
                            /** @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue. */
                            readonly deadLetterTopic?: string | null;
                            /** @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there. */
                            readonly outcomeTopic?: string | null;
                            /** @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages. */
                            readonly shareOutcomes?: boolean | null;
                            /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
                            readonly resultSeconds?: number | null;
                            /** @description The largest result that is kept, in bytes of JSON. */
                            readonly maxResultBytes?: number | null;
                            /** @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`. */
                            readonly enforceSchemas?: boolean | null;
                            /**
                             * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
                             * @enum {string|null}
                             */
                            readonly payload?: "event" | "record" | null;
                            /** @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change. */
                            readonly consumerGroup?: string | null;
                            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds?: number | null;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            readonly retry?: {
                                /** @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch. */
                                readonly maxAttempts?: number | null;
                                /** @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random. */
                                readonly backoffSeconds?: readonly number[] | null;
                                /** @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number. */
                                readonly maxLostLeases?: number | null;
                            } | null;
                        } | null;
                        /** @description For kind `webhook`. */
                        readonly webhook?: {
                            /**
                             * Format: uri
                             * @description Required, except in a patch.
                             */
                            readonly url?: string;
                            /**
                             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
                             * @enum {string|null}
                             */
                            readonly ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
                            /** @description The maximum number of concurrent requests. Null: Millrace finds the limit. */
                            readonly concurrency?: number | null;
                            /** @description The maximum number of requests per second, retries included. Null: no limit. */
                            readonly maxPerSecond?: number | null;
                            readonly timeoutSeconds?: number | null;
                            /** @enum {string|null} */
                            readonly payload?: "standard" | "cloudevents-binary" | "cloudevents-structured" | null;
                            /** @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's. */
                            readonly traceHeaders?: boolean | null;
                            /** @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL. */
                            readonly showInPortal?: boolean | null;
                            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                            readonly perTenant?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                            readonly perKey?: {
                                /** @description Deliveries that run at the same time. Null: no limit. */
                                readonly concurrency?: number | null;
                                /** @description Deliveries that start per second, retries included. Null: no limit. */
                                readonly maxPerSecond?: number | null;
                            } | null;
                            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                            readonly debounce?: {
                                /** @description How long a key must be quiet. Required, except in a patch. */
                                readonly seconds?: number | null;
                                /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            readonly retry?: {
                                /** @description After this many failed attempts, a delivery is dead. 1: no retry. */
                                readonly maxAttempts?: number;
                                /** @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause. */
                                readonly backoffSeconds?: readonly number[] | null;
                                /** @description Share of a pause that is added at random. */
                                readonly jitter?: number | null;
                            } | null;
                            /** @description Null: one by one. */
                            readonly batch?: {
                                /** @description Events in one request. */
                                readonly maxEvents?: number | null;
                                /** @description Bytes of the body. A larger event is sent alone. */
                                readonly maxBytes?: number | null;
                                /** @description How long the first event waits for others. */
                                readonly maxSeconds?: number | null;
                            } | null;
                            /** @description Extra request headers, stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                            readonly headers?: {
                                readonly [key: string]: string;
                            } | null;
                            /** @description Null: no bearer token. */
                            readonly oauth2?: {
                                /**
                                 * Format: uri
                                 * @description The token endpoint.
                                 */
                                readonly tokenUrl?: string | null;
                                readonly clientId?: string | null;
                                /**
                                 * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
                                 * @enum {string|null}
                                 */
                                readonly authentication?: "basic" | "body" | null;
                                /** @description Scopes, separated by spaces. */
                                readonly scope?: string | null;
                                /** @description Further parameters of the token request, such as `audience`. */
                                readonly parameters?: {
                                    readonly [key: string]: string;
                                } | null;
                                /** @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705). */
                                readonly useClientCertificate?: boolean | null;
                                /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly clientSecret?: string | null;
                            } | null;
                            /** @description Null: none. */
                            readonly clientCertificate?: {
                                /** @description PEM: the certificate, followed by its intermediate certificates. */
                                readonly certificate?: string | null;
                                /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
                                readonly ca?: string | null;
                                /** @description Read from the certificate. A request may repeat it, without effect. */
                                readonly subject?: string | null;
                                /**
                                 * Format: date-time
                                 * @description Read from the certificate. A request may repeat it, without effect.
                                 */
                                readonly expiresAt?: string | null;
                                /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
                                readonly key?: string | null;
                            } | null;
                            /**
                             * @description Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.
                             * @example whsec_…
                             */
                            readonly secret?: string;
                        } | null;
                        /** @description For kind `batch`. */
                        readonly batch?: {
                            /** @description A batch closes when it has this many events. */
                            readonly maxEvents?: number | null;
                            /** @description A batch closes before its file, as it is written, exceeds this size. */
                            readonly maxBytes?: number | null;
                            /** @description A batch closes this long after it got its first event. */
                            readonly maxSeconds?: number | null;
                            /** @description Required, except in a patch. */
                            readonly files?: {
                                /**
                                 * @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. Required, except in a patch.
                                 * @example s3://lake/events
                                 */
                                readonly url?: string | null;
                                /** @enum {string|null} */
                                readonly format?: "ndjson" | "parquet" | null;
                                /**
                                 * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
                                 * @enum {string|null}
                                 */
                                readonly compression?: "gzip" | "snappy" | "zstd" | null;
                                /**
                                 * @description The period that each folder holds, in UTC.
                                 * @enum {string|null}
                                 */
                                readonly partitionBy?: "hour" | "day" | "none" | null;
                                /** @description Whether a complete folder gets an empty file `_SUCCESS`. */
                                readonly successMarker?: boolean | null;
                                readonly s3?: {
                                    /** @description Null: Amazon's endpoint of the region. */
                                    readonly endpoint?: string | null;
                                    readonly region?: string | null;
                                    /** @description Whether the bucket is part of the path instead of the host name. Default: true with an `endpoint`, or if the bucket has `.` or `_` in its name. */
                                    readonly pathStyle?: boolean | null;
                                    /** @description Signs with the AWS role of Millrace's machine, instead of an access key. Only an admin key may set it, or change where it writes. */
                                    readonly machineRole?: boolean | null;
                                    /** @description Required without `machineRole`, except in an update that keeps the URL and the endpoint. */
                                    readonly accessKeyId?: string | null;
                                    /** @description Required with `accessKeyId`. */
                                    readonly secretAccessKey?: string | null;
                                    /** @description For temporary credentials. */
                                    readonly sessionToken?: string | null;
                                } | null;
                            } | null;
                        } | null;
                    };
                    /** @description Checks the command and returns its result, but stores nothing. */
                    readonly dryRun?: boolean;
                    /** @description An ETag from REST. It must be the current one. */
                    readonly ifMatch?: string;
                };
                readonly reply: components["schemas"]["Commands"]["subscriptions.subscription.create.v1"]["reply"];
            };
        };
        readonly DomainEvents: {
            /** @description An API key that has been used will expire soon. */
            readonly "access.key.expiring.v1": {
                readonly uid: string;
                readonly id: string;
                readonly tenant: string | null;
                /** Format: date-time */
                readonly expiresAt: string;
                /** Format: date-time */
                readonly lastUsedAt: string;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A key has changed something, or has read a secret: an entry of the audit log. */
            readonly "activity.action.recorded.v1": {
                /** Format: uuid */
                readonly id: string;
                /** Format: date-time */
                readonly at: string;
                /** @enum {string} */
                readonly action: "key.created" | "key.revoked" | "key.confirmed" | "sign-in.started" | "sign-in.ended" | "tenant.created" | "tenant.changed" | "tenant.deleted" | "tenant.released" | "portal-link.created" | "portal-link.used" | "encryption-key.rotated" | "encryption-key.retired" | "topic.created" | "topic.rejected" | "topic.changed" | "topic.deleted" | "schema.changed" | "schema.deleted" | "subscription.created" | "subscription.changed" | "subscription.deleted" | "subscription.paused" | "subscription.resumed" | "subscription.sought" | "subscription.purged" | "dead-letter.deleted" | "dead-letters.deleted" | "dead-letters.expired" | "subscription.redriven" | "subscription.resent" | "subscription.retried" | "subscription.flushed" | "message.cancelled" | "message.rejected" | "secret.read" | "secret.rotated" | "payloads.read" | "schedule.created" | "schedule.changed" | "schedule.deleted" | "schedule.paused" | "schedule.resumed" | "source.created" | "source.changed" | "source.deleted" | "job.created" | "job.retried" | "job.cancelled" | "job.deleted" | "scheduled-event.retried" | "scheduled-event.deleted" | "scheduled-events.expired" | "group.muted" | "group.unmuted" | "database.failed-over" | "change.lost";
                readonly actor: {
                    /** @description `admin` for the installation's admin key; `(portal)` for a customer. */
                    readonly keyId: string;
                    readonly keyUid: string;
                    /** @description The name of a person who has signed in. */
                    readonly person?: string;
                    readonly tenant: string | null;
                };
                readonly subject: {
                    /** @enum {string} */
                    readonly type: "key" | "person" | "topic" | "subscription" | "source" | "job" | "encryption-key" | "scheduled-event" | "schedule" | "tenant" | "group" | "database";
                    readonly uid: string;
                    /** @description For a topic or a person, the name. For an encryption key, its fingerprint. */
                    readonly id: string;
                    /** @description Null for a key, a tenant or a consumer group. */
                    readonly topic: string | null;
                    readonly tenant: string | null;
                };
                readonly details: {
                    /** @description Of a new key. */
                    readonly scopes?: readonly ("publish" | "read" | "inspect" | "browse" | "operate" | "consume" | "manage" | "admin")[];
                    /**
                     * Format: date-time
                     * @description Of a new key or portal link.
                     */
                    readonly expiresAt?: string;
                    /**
                     * @description Of a sign-in.
                     * @enum {string}
                     */
                    readonly role?: "viewer" | "support" | "developer" | "admin";
                    /** @description The limit of that role. */
                    readonly topics?: readonly string[];
                    /** @description Of a portal link. */
                    readonly linkId?: string;
                    /** @description Of a new portal link. */
                    readonly readOnly?: boolean;
                    /** @description The names of changed fields. */
                    readonly fields?: readonly string[];
                    /** @description What has changed within those fields, such as `queue.leaseSeconds`. */
                    readonly settings?: readonly string[];
                    /** @description Of a schema. */
                    readonly eventType?: string;
                    /** @description The schema's newest version; 0: the type has none. */
                    readonly version?: number;
                    /** @description Whether the events of a topic were deleted with it. */
                    readonly dataDeleted?: boolean;
                    /** @description Of the operation that the action has started. */
                    readonly operationId?: string;
                    /** @description Only in entries of 0.2.0 and older. */
                    readonly deadLetterId?: string;
                    /** @description Of dead letters, purged jobs, scheduled events or requests. */
                    readonly count?: number;
                    /** @description Where payloads were read, such as `topics/orders`. */
                    readonly resources?: readonly string[];
                    readonly messageId?: string;
                    /** @description The encryption keys that a new one replaces. */
                    readonly formerKeys?: readonly string[];
                    /** @description Whether an encryption key was retired with `now`. */
                    readonly now?: boolean;
                    /** @description Whether a tenant's id was released with `force`. */
                    readonly force?: boolean;
                    /** @description Whether a new job writes files. */
                    readonly isExport?: boolean;
                    /**
                     * Format: date-time
                     * @description The start of the time that a failover may have lost, or of the reads.
                     */
                    readonly since?: string;
                    /**
                     * Format: date-time
                     * @description The end of that time.
                     */
                    readonly until?: string;
                    /**
                     * @description What a failover has lost. `missing`: Kafka no longer has the entity, so it was probably deleted.
                     * @enum {string}
                     */
                    readonly change?: "created" | "changed" | "deleted" | "missing";
                };
            };
            /** @description Scheduled events have failed, failures have expired, a source has begun or ceased to refuse requests, or a topic's headers look copied. */
            readonly "activity.incident.reported.v1": {
                /** @enum {string} */
                readonly type: "scheduled-event.failed" | "schedule.failed" | "schedule.skipped" | "source.refusing" | "source.recovered" | "topic.headers-copied" | "dead-letters.expired" | "scheduled-events.expired";
                /** Format: date-time */
                readonly at: string;
                /** @description Of the schedule, source, subscription or topic. For scheduled events, of their topic. */
                readonly uid: string;
                /** @description Of the schedule, source, subscription or topic. For scheduled events, of one that failed. */
                readonly id: string;
                readonly topic: string;
                readonly tenant: string | null;
                /** @description A code such as `CATALOG.TOPIC_NOT_FOUND`, never free text. */
                readonly reason?: string;
                /** @description How many have expired. */
                readonly count?: number;
                /** @description Only for a topic. */
                readonly readByTenants?: boolean;
            };
            /** @description A batch subscription has written a file. */
            readonly "batches.file.written.v1": {
                readonly subscriptionUid: string;
                readonly subscriptionId: string;
                readonly tenant: string | null;
                readonly url: string;
                readonly partition: number;
                readonly fromOffset: number;
                /** @description The first offset after the file. */
                readonly toOffset: number;
                readonly events: number;
                readonly sizeBytes: number;
                /** Format: date-time */
                readonly writtenAt: string;
            };
            /** @description The health of a subscription has changed, or it has new gaps. */
            readonly "batches.health.reported.v1": {
                readonly subscriptionUid: string;
                /**
                 * Format: date-time
                 * @description Rises with each report about the subscription.
                 */
                readonly at: string;
                readonly health: {
                    /** @enum {string} */
                    readonly state: "healthy" | "behind" | "failing" | "stalled";
                    /**
                     * @description Null: there is nothing to say.
                     * @enum {string|null}
                     */
                    readonly reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
                    /** @description The reason in words. */
                    readonly message: string | null;
                    /**
                     * Format: date-time
                     * @description When this state began.
                     */
                    readonly since: string;
                    /**
                     * Format: date-time
                     * @description From this time, the topic's retention may delete events that still wait. An estimate.
                     */
                    readonly losesAt: string | null;
                    /** @description Its latest loss of events. */
                    readonly lastGap: {
                        /** Format: date-time */
                        readonly at: string;
                        readonly reasons: readonly ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                        /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                        readonly events: number;
                    } | null;
                    /**
                     * Format: date-time
                     * @description Only if a webhook's client certificate expires soon, or has expired.
                     */
                    readonly certificateExpiresAt?: string;
                    /** @description Only if its stored failures take half of their share, or more: that fact in words. */
                    readonly storageWarning?: string;
                    /** @description Only if it is ordered by key, and got events without one in the last day. */
                    readonly orderWarning?: string;
                };
                readonly alerts: readonly ("failing" | "stalled" | "recovered" | "expiring" | "gap" | "certificate-expiring" | "storage-low")[];
                /** UndeliveredView */
                readonly undelivered?: {
                    /** @description Its own events that are neither delivered nor dead letters. */
                    readonly events: number;
                    /** @description False: a lower bound, or an estimate of a large or compacted backlog. */
                    readonly isExact: boolean;
                };
                /** @description The cause of `failing`. */
                readonly error?: {
                    readonly code: string;
                    readonly status?: number;
                };
            };
            /** @description A topic was removed from the catalog. */
            readonly "catalog.topic.deleted.v1": {
                readonly uid: string;
                readonly name: string;
                readonly dataDeleted: boolean;
            };
            /** @description A subscription has new dead letters. At most one event a minute for each. */
            readonly "queues.dead-letters.added.v1": {
                readonly subscriptionUid: string;
                readonly count: number;
                /**
                 * Format: date-time
                 * @description When the last one was stored.
                 */
                readonly at: string;
            };
            /** @description The health of a subscription has changed, or it has new gaps. */
            readonly "queues.health.reported.v1": {
                readonly subscriptionUid: string;
                /**
                 * Format: date-time
                 * @description Rises with each report about the subscription.
                 */
                readonly at: string;
                readonly health: {
                    /** @enum {string} */
                    readonly state: "healthy" | "behind" | "failing" | "stalled";
                    /**
                     * @description Null: there is nothing to say.
                     * @enum {string|null}
                     */
                    readonly reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
                    /** @description The reason in words. */
                    readonly message: string | null;
                    /**
                     * Format: date-time
                     * @description When this state began.
                     */
                    readonly since: string;
                    /**
                     * Format: date-time
                     * @description From this time, the topic's retention may delete events that still wait. An estimate.
                     */
                    readonly losesAt: string | null;
                    /** @description Its latest loss of events. */
                    readonly lastGap: {
                        /** Format: date-time */
                        readonly at: string;
                        readonly reasons: readonly ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                        /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                        readonly events: number;
                    } | null;
                    /**
                     * Format: date-time
                     * @description Only if a webhook's client certificate expires soon, or has expired.
                     */
                    readonly certificateExpiresAt?: string;
                    /** @description Only if its stored failures take half of their share, or more: that fact in words. */
                    readonly storageWarning?: string;
                    /** @description Only if it is ordered by key, and got events without one in the last day. */
                    readonly orderWarning?: string;
                };
                readonly alerts: readonly ("failing" | "stalled" | "recovered" | "expiring" | "gap" | "certificate-expiring" | "storage-low")[];
                /** UndeliveredView */
                readonly undelivered?: {
                    /** @description Its own events that are neither delivered nor dead letters. */
                    readonly events: number;
                    /** @description False: a lower bound, or an estimate of a large or compacted backlog. */
                    readonly isExact: boolean;
                };
                /** @description The cause of `failing`. */
                readonly error?: {
                    readonly code: string;
                    readonly status?: number;
                };
            };
            /** @description The health of a subscription has changed, or it has new gaps. */
            readonly "streams.health.reported.v1": {
                readonly subscriptionUid: string;
                /**
                 * Format: date-time
                 * @description Rises with each report about the subscription.
                 */
                readonly at: string;
                readonly health: {
                    /** @enum {string} */
                    readonly state: "healthy" | "behind" | "failing" | "stalled";
                    /**
                     * @description Null: there is nothing to say.
                     * @enum {string|null}
                     */
                    readonly reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
                    /** @description The reason in words. */
                    readonly message: string | null;
                    /**
                     * Format: date-time
                     * @description When this state began.
                     */
                    readonly since: string;
                    /**
                     * Format: date-time
                     * @description From this time, the topic's retention may delete events that still wait. An estimate.
                     */
                    readonly losesAt: string | null;
                    /** @description Its latest loss of events. */
                    readonly lastGap: {
                        /** Format: date-time */
                        readonly at: string;
                        readonly reasons: readonly ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                        /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                        readonly events: number;
                    } | null;
                    /**
                     * Format: date-time
                     * @description Only if a webhook's client certificate expires soon, or has expired.
                     */
                    readonly certificateExpiresAt?: string;
                    /** @description Only if its stored failures take half of their share, or more: that fact in words. */
                    readonly storageWarning?: string;
                    /** @description Only if it is ordered by key, and got events without one in the last day. */
                    readonly orderWarning?: string;
                };
                readonly alerts: readonly ("failing" | "stalled" | "recovered" | "expiring" | "gap" | "certificate-expiring" | "storage-low")[];
                /** UndeliveredView */
                readonly undelivered?: {
                    /** @description Its own events that are neither delivered nor dead letters. */
                    readonly events: number;
                    /** @description False: a lower bound, or an estimate of a large or compacted backlog. */
                    readonly isExact: boolean;
                };
                /** @description The cause of `failing`. */
                readonly error?: {
                    readonly code: string;
                    readonly status?: number;
                };
            };
            /** @description A subscription lost its topic. */
            readonly "subscriptions.subscription.broken.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription was created. */
            readonly "subscriptions.subscription.created.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription was deleted. */
            readonly "subscriptions.subscription.deleted.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription was disabled. */
            readonly "subscriptions.subscription.disabled.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription was paused. */
            readonly "subscriptions.subscription.paused.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription was resumed. */
            readonly "subscriptions.subscription.resumed.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription was changed. */
            readonly "subscriptions.subscription.updated.v1": {
                readonly uid: string;
                readonly id: string;
                readonly topic: string;
                /** @enum {string} */
                readonly kind: "stream" | "queue" | "webhook" | "batch";
                readonly tenant: string | null;
                /** @enum {string} */
                readonly status: "active" | "paused" | "disabled" | "broken";
                /** @description Why it has this status. */
                readonly reason?: string | null;
                /** Format: date-time */
                readonly at: string;
            };
            /** @description A subscription has new dead letters. At most one event a minute for each. */
            readonly "webhooks.dead-letters.added.v1": {
                readonly subscriptionUid: string;
                readonly count: number;
                /**
                 * Format: date-time
                 * @description When the last one was stored.
                 */
                readonly at: string;
            };
            /** @description An endpoint returned 410 or has failed for too long, so its subscription must be disabled. */
            readonly "webhooks.endpoint.disabled.v1": {
                readonly subscriptionUid: string;
                /** @enum {string} */
                readonly reason: "gone" | "failing";
                /** Format: date-time */
                readonly at: string;
            };
            /** @description The health of a subscription has changed, or it has new gaps. */
            readonly "webhooks.health.reported.v1": {
                readonly subscriptionUid: string;
                /**
                 * Format: date-time
                 * @description Rises with each report about the subscription.
                 */
                readonly at: string;
                readonly health: {
                    /** @enum {string} */
                    readonly state: "healthy" | "behind" | "failing" | "stalled";
                    /**
                     * @description Null: there is nothing to say.
                     * @enum {string|null}
                     */
                    readonly reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
                    /** @description The reason in words. */
                    readonly message: string | null;
                    /**
                     * Format: date-time
                     * @description When this state began.
                     */
                    readonly since: string;
                    /**
                     * Format: date-time
                     * @description From this time, the topic's retention may delete events that still wait. An estimate.
                     */
                    readonly losesAt: string | null;
                    /** @description Its latest loss of events. */
                    readonly lastGap: {
                        /** Format: date-time */
                        readonly at: string;
                        readonly reasons: readonly ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                        /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                        readonly events: number;
                    } | null;
                    /**
                     * Format: date-time
                     * @description Only if a webhook's client certificate expires soon, or has expired.
                     */
                    readonly certificateExpiresAt?: string;
                    /** @description Only if its stored failures take half of their share, or more: that fact in words. */
                    readonly storageWarning?: string;
                    /** @description Only if it is ordered by key, and got events without one in the last day. */
                    readonly orderWarning?: string;
                };
                readonly alerts: readonly ("failing" | "stalled" | "recovered" | "expiring" | "gap" | "certificate-expiring" | "storage-low")[];
                /** UndeliveredView */
                readonly undelivered?: {
                    /** @description Its own events that are neither delivered nor dead letters. */
                    readonly events: number;
                    /** @description False: a lower bound, or an estimate of a large or compacted backlog. */
                    readonly isExact: boolean;
                };
                /** @description The cause of `failing`. */
                readonly error?: {
                    readonly code: string;
                    readonly status?: number;
                };
            };
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export type operations = Record<string, never>;
