/**
 * Long because `npm run client:types` generates it from the OpenAPI document. Do not edit it.
 * Source: 8d670ee5ba662ce6c4b3de965834cc2dc932f441eda4111a550e2a9f3c5341c6
 */
export interface paths {
    "/livez": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Check whether the process responds. */
        get: operations["HealthController_live"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/readyz": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Check whether the process is ready, with the result of each check. */
        get: operations["HealthController_ready"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/metrics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read the metrics in the Prometheus text format. */
        get: operations["MetricsController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/openapi.json": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read the OpenAPI document of this process. */
        get: operations["DocumentsController_rest"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/asyncapi.json": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read the AsyncAPI document of the Kafka interface. */
        get: operations["DocumentsController_kafka"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List keys by id. */
        get: operations["KeysController_list"];
        put?: never;
        /** Create a key. Only this response contains it. */
        post: operations["KeysController_create"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read a key's rights. */
        get: operations["KeysController_read"];
        put?: never;
        post?: never;
        /** Revoke a key. It stops working everywhere within a second. */
        delete: operations["KeysController_revoke"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List topics by name. */
        get: operations["TopicsController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read a topic with its current state in Kafka. */
        get: operations["TopicsController_read"];
        /** Create a topic, adopt one from Kafka, or change one. */
        put: operations["TopicsController_put"];
        post?: never;
        /** Delete a topic with its events, or remove an adopted one from the catalog. */
        delete: operations["TopicsController_remove"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/schemas": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the event types that have a schema. */
        get: operations["SchemasController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/schemas/{type}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read the newest schema of an event type. */
        get: operations["SchemasController_newest"];
        /** Register a schema. Repeating the newest one changes nothing. */
        put: operations["SchemasController_put"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/schemas/{type}/{version}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Read a version of a schema. */
        get: operations["SchemasController_read"];
        /** Register a schema as the next version, or repeat an existing version. */
        put: operations["SchemasController_putVersion"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SubscriptionsController_list"];
        put?: never;
        post: operations["SubscriptionsController_create"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SubscriptionsController_get"];
        put: operations["SubscriptionsController_put"];
        post?: never;
        delete: operations["SubscriptionsController_delete"];
        options?: never;
        head?: never;
        patch: operations["SubscriptionsController_patch"];
        trace?: never;
    };
    "/v1/subscriptions/{id}/pause": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["SubscriptionActionsController_pause"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["SubscriptionActionsController_resume"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/enable": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["SubscriptionActionsController_enable"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/seek": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["SubscriptionActionsController_seek"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/stats": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SubscriptionActionsController_stats"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/gaps": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SubscriptionActionsController_gaps"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/files": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["FilesController_files"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/flush": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["FilesController_flush"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/secret": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SecretsController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/secret/rotate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["SecretsController_rotate"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/dead-letters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SubscriptionDeadLettersController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/dead-letters/{deadLetterId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["SubscriptionDeadLettersController_get"];
        put?: never;
        post?: never;
        delete: operations["SubscriptionDeadLettersController_delete"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/dead-letters/redrive": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["SubscriptionDeadLettersController_redrive"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/waiting": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["DeliveriesController_waiting"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/retry-now": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["DeliveriesController_retryNow"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/resend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["DeliveriesController_resend"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["DeliveriesController_test"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/operations/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["OperationsController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/streams/{id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["StreamsController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/streams/{id}/commit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["StreamsController_commit"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/streams/{id}/tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["ReadTokensController_issue"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["LookController_look"];
        put?: never;
        /**
         * Publish one event or a batch
         * @description Responds when Kafka has acknowledged every event. Send CloudEvents 1.0 in structured, binary or batch mode, or plain JSON, which becomes the data of an event. An event without a time gets the time of receipt. If one event of a batch is invalid, none is stored. After a 503, events may have been stored: send them again with the same ids.
         */
        post: operations["publishEvents"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/events/{partition}/{offset}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["LookController_one"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["JobsController_list"];
        put?: never;
        post: operations["JobsController_create"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["JobsController_get"];
        put?: never;
        post?: never;
        delete: operations["JobsController_delete"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/slices": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["JobsController_slices"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/files": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["JobsController_files"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/retry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["JobsController_retry"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/cancel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["JobsController_cancel"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/claim": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["JobWorkersController_claim"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["JobWorkersController_events"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/progress": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["JobWorkersController_progress"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/complete": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["JobWorkersController_complete"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/fail": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["JobWorkersController_fail"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/transport/{module}/dead-letters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["DeadLettersController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/transport/{module}/dead-letters/redrive": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["DeadLettersController_redrive"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/receive": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["QueuesController_receive"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/ack": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["QueuesController_ack"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/nack": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["QueuesController_nack"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["QueuesController_release"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/extend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["QueuesController_extend"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/reject": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["QueuesController_reject"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/peek": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["QueuesController_peek"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/stats": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get: operations["QueuesController_stats"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/purge": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post: operations["PurgeController_purge"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        CreateKeyBody: {
            /**
             * @description Default: generated by the server.
             * @example shop
             */
            id?: string;
            /** @description `admin` includes all others. */
            scopes: ("publish" | "consume" | "manage" | "admin")[];
            /** @description Limits the key to these topics. */
            topics?: string[] | null;
            /** @description Limits the key to these subscriptions, and to the topics in `topics`. */
            subscriptions?: string[] | null;
            /** @description Limits the key to this tenant's events and subscriptions. */
            tenant?: string | null;
        };
        CreatedKeyView: {
            /** Format: uuid */
            uid: string;
            /** @example shop */
            id: string;
            scopes: ("publish" | "consume" | "manage" | "admin")[];
            /** @description null: all. With `subscriptions`, null allows only publishing. */
            topics: string[] | null;
            /** @description null: all. */
            subscriptions: string[] | null;
            tenant: string | null;
            /** Format: date-time */
            createdAt: string;
            /**
             * @description Store it: it is not shown again.
             * @example mr_…
             */
            key: string;
        };
        KeyView: {
            /** Format: uuid */
            uid: string;
            /** @example shop */
            id: string;
            scopes: ("publish" | "consume" | "manage" | "admin")[];
            /** @description null: all. With `subscriptions`, null allows only publishing. */
            topics: string[] | null;
            /** @description null: all. */
            subscriptions: string[] | null;
            tenant: string | null;
            /** Format: date-time */
            createdAt: string;
        };
        KeyPageView: {
            data: components["schemas"]["KeyView"][];
            nextCursor: string | null;
        };
        TopicView: {
            /** Format: uuid */
            uid: string;
            /**
             * @description The same name in Kafka.
             * @example orders
             */
            name: string;
            /**
             * @description `missing`: deleted in Kafka.
             * @enum {string}
             */
            status: "active" | "missing";
            /** @description False if it was adopted: Millrace does not change it in Kafka. */
            managed: boolean;
            /** @description Kafka's id, which changes if the topic is created again. */
            kafkaTopicId: string;
            partitions: number;
            replicationFactor: number;
            /** @description -1: forever. */
            retentionSeconds: number;
            /** @description Per partition; -1: unlimited. */
            retentionBytes: number;
            enforceSchemas: boolean;
            maxEventBytes: number;
            /** Format: date-time */
            createdAt: string;
        };
        TopicPageView: {
            data: components["schemas"]["TopicView"][];
            nextCursor: string | null;
        };
        TopicBody: {
            /**
             * @description Can only grow.
             * @default 4
             */
            partitions?: number;
            /** @description Cannot change after the topic is created. Default: the broker's. */
            replicationFactor?: number;
            /** @description How long Kafka keeps events; -1: forever. Default: the broker's. */
            retentionSeconds?: number;
            /** @description How much Kafka keeps per partition; -1: unlimited. */
            retentionBytes?: number;
            /**
             * @description Reject events without a schema and events that do not match theirs.
             * @default false
             */
            enforceSchemas?: boolean;
            /**
             * @description Maximum size of an event's key, headers and data together.
             * @default 1000000
             */
            maxEventBytes?: number;
            /**
             * @description Allows more partitions, which breaks the order by key between old and new events.
             * @default false
             */
            allowReorder?: boolean;
        };
        SchemaSummaryView: {
            type: string;
            /** Format: uuid */
            uid: string;
            newestVersion: number;
            /** @enum {string} */
            compatibility: "NONE" | "BACKWARD" | "FORWARD" | "FULL";
        };
        SchemaPageView: {
            data: components["schemas"]["SchemaSummaryView"][];
            nextCursor: string | null;
        };
        SchemaView: {
            /**
             * @description `*`: all types without their own schema.
             * @example order.created
             */
            type: string;
            /** Format: uuid */
            uid: string;
            /** @example orders */
            topic: string;
            version: number;
            newestVersion: number;
            /** @enum {string} */
            compatibility: "NONE" | "BACKWARD" | "FORWARD" | "FULL";
            schema: {
                [key: string]: unknown;
            } | boolean;
            /**
             * Format: date-time
             * @description When the version was registered.
             */
            createdAt: string;
        };
        SchemaBody: {
            /** @description JSON Schema, draft 2020-12 or draft-07. Each $ref must point into the same schema. */
            schema: {
                [key: string]: unknown;
            } | boolean;
            /**
             * @description How new versions must be compatible with the previous version.
             * @default NONE
             * @enum {string}
             */
            compatibility?: "NONE" | "BACKWARD" | "FORWARD" | "FULL";
        };
        QueueBody: {
            /**
             * @description How long a worker has a message, unless it asks for another time.
             * @default 30
             */
            leaseSeconds?: number | null;
            /**
             * @description After this many deliveries without an ack, a message is a dead letter.
             * @default 5
             */
            maxDeliveries?: number | null;
            /**
             * @description How long a message is held back after its event's timestamp. The event's extension `delayseconds` overrides it.
             * @default 0
             */
            delaySeconds?: number | null;
            /**
             * @description The pause after the first, second, … delivery without an ack. The last one is repeated.
             * @default []
             */
            backoffSeconds?: number[] | null;
            /**
             * @default none
             * @enum {string|null}
             */
            ordering?: "none" | "key" | null;
            /**
             * @description Messages that are leased or delayed. Beyond it, workers get only returned ones.
             * @default 20000
             */
            maxOutstanding?: number | null;
            /**
             * @description Messages that workers receive per second. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
        };
        RetryBody: {
            /**
             * @description Pause before each further attempt. After the last attempt, the event is a dead letter.
             * @default [
             *       5,
             *       300,
             *       1800,
             *       7200,
             *       18000,
             *       36000,
             *       50400,
             *       72000,
             *       86400
             *     ]
             */
            scheduleSeconds?: number[];
            /**
             * @description Share of a pause that is added at random.
             * @default 0.1
             */
            jitter?: number;
        };
        WebhookBatchBody: {
            /**
             * @description Events in one request.
             * @default 100
             */
            maxEvents?: number;
            /**
             * @description Bytes of the body. A larger event is sent alone.
             * @default 1048576
             */
            maxBytes?: number;
            /**
             * @description How long the first event waits for others.
             * @default 1
             */
            maxSeconds?: number;
        };
        WebhookBody: {
            /**
             * @default none
             * @enum {string}
             */
            ordering?: "none" | "key";
            /**
             * @description The maximum number of concurrent requests. Null: Millrace finds the limit.
             * @default null
             */
            maxInFlight?: number | null;
            /**
             * @description The maximum number of requests per second, retries included. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
            /** @default 15 */
            timeoutSeconds?: number;
            retry?: components["schemas"]["RetryBody"];
            /**
             * @default standard
             * @enum {string}
             */
            payload?: "standard" | "cloudevents-binary" | "cloudevents-structured";
            /** @description Sends many events in one request, whatever `payload` says. Null: one by one. */
            batch?: components["schemas"]["WebhookBatchBody"] | null;
            /**
             * @description Extra request headers, stored encrypted.
             * @default {}
             */
            headers?: {
                [key: string]: string;
            };
            /**
             * @description Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.
             * @example whsec_…
             */
            secret?: string;
            /**
             * Format: uri
             * @example https://example.com/hook
             */
            url: string;
        };
        S3Body: {
            /** @description Default: Amazon's endpoint of the region. */
            endpoint?: string | null;
            /** @default us-east-1 */
            region?: string | null;
            /** @description Whether the bucket is part of the path instead of the host name. Default: true with an `endpoint`, or if the bucket has `.` or `_` in its name. */
            pathStyle?: boolean | null;
            /** @description Required, except in an update that keeps the URL and the endpoint. */
            accessKeyId?: string | null;
            /** @description Required with `accessKeyId`. */
            secretAccessKey?: string | null;
            /** @description For temporary credentials. */
            sessionToken?: string | null;
        };
        FilesBody: {
            /**
             * @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. Required, except in a patch.
             * @example s3://lake/events
             */
            url?: string;
            /**
             * @default ndjson
             * @enum {string|null}
             */
            format?: "ndjson" | "parquet" | null;
            /**
             * @description NDJSON: `gzip`. Parquet: `snappy` (default), or `zstd` from Node 22.15 on.
             * @enum {string|null}
             */
            compression?: "gzip" | "snappy" | "zstd" | null;
            /**
             * @description The period that each folder holds, in UTC.
             * @default hour
             * @enum {string|null}
             */
            partitionBy?: "hour" | "day" | "none" | null;
            /**
             * @description Whether a complete folder gets an empty file `_SUCCESS`.
             * @default false
             */
            successMarker?: boolean | null;
            /** @description For an `s3:` URL. */
            s3?: components["schemas"]["S3Body"] | null;
        };
        BatchBody: {
            /**
             * @description A batch closes when it has this many events.
             * @default 100000
             */
            maxEvents?: number | null;
            /**
             * @description A batch closes before its file, as it is written, exceeds this size.
             * @default 67108864
             */
            maxBytes?: number | null;
            /**
             * @description A batch closes this long after it got its first event.
             * @default 300
             */
            maxSeconds?: number | null;
            /** @description Where files go, and in which form. Required, except in a patch. */
            files?: components["schemas"]["FilesBody"] | null;
        };
        CreateSubscriptionBody: {
            /**
             * @description A CloudEvents filter expression. Default: all events.
             * @example {
             *       "prefix": {
             *         "type": "order."
             *       }
             *     }
             */
            filter?: {
                [key: string]: unknown;
            } | null;
            /**
             * @description Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.
             * @example [
             *       "x-request-id"
             *     ]
             */
            recordHeaders?: string[] | null;
            /** @description Immutable. */
            tenant?: string | null;
            /**
             * @description Where the subscription starts. Converted to offsets at creation. Immutable.
             * @default latest
             */
            start?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            topic: string;
            /** @enum {string} */
            kind: "stream" | "queue" | "webhook" | "batch";
            /** @description For kind `queue`. */
            queue?: components["schemas"]["QueueBody"] | null;
            /** @description For kind `webhook`. */
            webhook?: components["schemas"]["WebhookBody"] | null;
            /** @description For kind `batch`. */
            batch?: components["schemas"]["BatchBody"] | null;
            id: string;
        };
        QueueView: {
            leaseSeconds: number;
            maxDeliveries: number;
            delaySeconds: number;
            backoffSeconds: number[];
            /** @enum {string} */
            ordering: "none" | "key";
            maxOutstanding: number;
            /** @description Null: no limit. */
            maxPerSecond: number | null;
        };
        RetryView: {
            scheduleSeconds: number[];
            jitter: number;
        };
        WebhookBatchView: {
            maxEvents: number;
            maxBytes: number;
            maxSeconds: number;
        };
        WebhookView: {
            url: string;
            /** @enum {string} */
            ordering: "none" | "key";
            /** @description Null: Millrace finds the limit. */
            maxInFlight: number | null;
            /** @description Null: no limit. */
            maxPerSecond: number | null;
            timeoutSeconds: number;
            retry: components["schemas"]["RetryView"];
            /** @enum {string} */
            payload: "standard" | "cloudevents-binary" | "cloudevents-structured";
            /** @description Null: one by one. */
            batch: components["schemas"]["WebhookBatchView"] | null;
            headers: {
                [key: string]: string;
            };
        };
        S3View: {
            /** @description Null: Amazon's endpoint. */
            endpoint: string | null;
            region: string;
            pathStyle: boolean;
        };
        FilesView: {
            url: string;
            /** @enum {string} */
            format: "ndjson" | "parquet";
            /** @enum {string} */
            compression: "gzip" | "snappy" | "zstd";
            /** @enum {string} */
            partitionBy: "hour" | "day" | "none";
            successMarker: boolean;
            /** @description Null for a directory. */
            s3: components["schemas"]["S3View"] | null;
        };
        BatchView: {
            maxEvents: number;
            maxBytes: number;
            maxSeconds: number;
            files: components["schemas"]["FilesView"];
        };
        AttemptFaultView: {
            /** @example WEBHOOKS.TIMEOUT_HEADERS */
            code: string;
            message: string;
            /** @description HTTP status, if the receiver answered. */
            status?: number;
            /** @description The start of the response. */
            answer?: string;
        };
        LastFailureView: {
            /** Format: date-time */
            at: string;
            error: components["schemas"]["AttemptFaultView"];
        };
        SubscriptionView: {
            uid: string;
            id: string;
            topic: string;
            /** @enum {string} */
            kind: "stream" | "queue" | "webhook" | "batch";
            filter: Record<string, unknown> | null;
            tenant: string | null;
            /** @description As requested. */
            start: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /** @description The start as offsets by partition. */
            startOffsets: Record<string, unknown>;
            /** @description Kafka headers that events are delivered with. */
            recordHeaders: string[];
            /** @description Only for kind `queue`. */
            queue: components["schemas"]["QueueView"] | null;
            /** @description Only for kind `webhook`. */
            webhook: components["schemas"]["WebhookView"] | null;
            /** @description Only for kind `batch`. */
            batch: components["schemas"]["BatchView"] | null;
            /** @enum {string} */
            status: "active" | "paused" | "disabled" | "broken";
            reason: string | null;
            /** Format: date-time */
            since: string;
            /** Format: date-time */
            createdAt: string;
            /**
             * Format: date-time
             * @description When the endpoint or destination started to fail; null: it works.
             */
            failingSince: string | null;
            /** @description The last reported failure of the endpoint or destination. */
            lastFailure: components["schemas"]["LastFailureView"] | null;
        };
        SubscriptionPageView: {
            data: components["schemas"]["SubscriptionView"][];
            nextCursor: string | null;
        };
        PutSubscriptionBody: {
            /**
             * @description A CloudEvents filter expression. Default: all events.
             * @example {
             *       "prefix": {
             *         "type": "order."
             *       }
             *     }
             */
            filter?: {
                [key: string]: unknown;
            } | null;
            /**
             * @description Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.
             * @example [
             *       "x-request-id"
             *     ]
             */
            recordHeaders?: string[] | null;
            /** @description Immutable. */
            tenant?: string | null;
            /**
             * @description Where the subscription starts. Converted to offsets at creation. Immutable.
             * @default latest
             */
            start?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            topic: string;
            /** @enum {string} */
            kind: "stream" | "queue" | "webhook" | "batch";
            /** @description For kind `queue`. */
            queue?: components["schemas"]["QueueBody"] | null;
            /** @description For kind `webhook`. */
            webhook?: components["schemas"]["WebhookBody"] | null;
            /** @description For kind `batch`. */
            batch?: components["schemas"]["BatchBody"] | null;
            /** @description If present, it must match the id in the path. */
            id?: string;
        };
        WebhookPatchBody: {
            /**
             * @default none
             * @enum {string}
             */
            ordering?: "none" | "key";
            /**
             * @description The maximum number of concurrent requests. Null: Millrace finds the limit.
             * @default null
             */
            maxInFlight?: number | null;
            /**
             * @description The maximum number of requests per second, retries included. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
            /** @default 15 */
            timeoutSeconds?: number;
            retry?: components["schemas"]["RetryBody"];
            /**
             * @default standard
             * @enum {string}
             */
            payload?: "standard" | "cloudevents-binary" | "cloudevents-structured";
            /** @description Sends many events in one request, whatever `payload` says. Null: one by one. */
            batch?: components["schemas"]["WebhookBatchBody"] | null;
            /**
             * @description Extra request headers, stored encrypted.
             * @default {}
             */
            headers?: {
                [key: string]: string;
            };
            /**
             * @description Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.
             * @example whsec_…
             */
            secret?: string;
            /** Format: uri */
            url?: string;
        };
        PatchSubscriptionBody: {
            /**
             * @description A CloudEvents filter expression. Default: all events.
             * @example {
             *       "prefix": {
             *         "type": "order."
             *       }
             *     }
             */
            filter?: {
                [key: string]: unknown;
            } | null;
            /**
             * @description Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.
             * @example [
             *       "x-request-id"
             *     ]
             */
            recordHeaders?: string[] | null;
            /** @description Immutable. */
            tenant?: string | null;
            /**
             * @description Where the subscription starts. Converted to offsets at creation. Immutable.
             * @default latest
             */
            start?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /** @description Immutable. */
            id?: string;
            /** @description Immutable. */
            topic?: string;
            /**
             * @description Immutable.
             * @enum {string}
             */
            kind?: "stream" | "queue" | "webhook" | "batch";
            /** @description Merged into the present settings. */
            queue?: components["schemas"]["QueueBody"] | null;
            /** @description Merged into the present settings. */
            webhook?: components["schemas"]["WebhookPatchBody"];
            /** @description Merged into the present settings. */
            batch?: components["schemas"]["BatchBody"] | null;
        };
        SeekBody: {
            /** @description Where to continue. Partitions without an offset stay where they are. */
            to: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /** @description Return the places without moving the subscription. */
            dryRun?: boolean | null;
        };
        SoughtPartitionView: {
            partition: number;
            /** @description The next offset before the seek. */
            from: number;
            /** @description The next offset after it. */
            to: number;
        };
        SeekPlacesView: {
            partitions: components["schemas"]["SoughtPartitionView"][];
        };
        StartedSeekView: {
            /** @enum {string} */
            type: "redrive" | "resend" | "retry" | "seek" | "purge" | "flush";
            /** @example op-webhook-… */
            id: string;
            subscriptionUid: string;
            /** @enum {string} */
            status: "running" | "done";
            /** @description Number of its events; of a seek, purge or flush: its partitions. */
            total: number;
            /** @description Delivered events, or finished partitions. */
            delivered: number;
            /** @description Events that became dead letters again, were purged, or whose retry failed. */
            failed: number;
            /** Format: date-time */
            createdAt: string;
            /** Format: date-time */
            finishedAt: string | null;
            partitions: components["schemas"]["SoughtPartitionView"][];
        };
        OperationView: {
            /** @enum {string} */
            type: "redrive" | "resend" | "retry" | "seek" | "purge" | "flush";
            /** @example op-webhook-… */
            id: string;
            subscriptionUid: string;
            /** @enum {string} */
            status: "running" | "done";
            /** @description Number of its events; of a seek, purge or flush: its partitions. */
            total: number;
            /** @description Delivered events, or finished partitions. */
            delivered: number;
            /** @description Events that became dead letters again, were purged, or whose retry failed. */
            failed: number;
            /** Format: date-time */
            createdAt: string;
            /** Format: date-time */
            finishedAt: string | null;
        };
        SecretView: {
            /** @example whsec_… */
            secret: string;
            /** Format: date-time */
            expiresAt: string | null;
        };
        SecretsView: {
            /** @description Newest first. */
            secrets: components["schemas"]["SecretView"][];
        };
        RotateSecretBody: {
            /**
             * @description Default: a generated secret.
             * @example whsec_…
             */
            secret?: string;
            /**
             * @description The longest time for which former secrets still sign.
             * @default 86400
             */
            previousExpiresInSeconds?: number;
        };
        DeadLetterSummaryView: {
            type: string;
            /** @example msg_… */
            messageId: string;
            partition: number;
            offset: number;
            key: string | null;
            eventId: string;
            source: string;
            id: string;
            attempts: number;
            /** Format: date-time */
            deadAt: string;
            /** @description Error of the last attempt. */
            error: components["schemas"]["AttemptFaultView"];
        };
        DeadLetterPageView: {
            data: components["schemas"]["DeadLetterSummaryView"][];
            nextCursor: string | null;
        };
        RecordHeaderShape: {
            name: string;
            value?: string;
            /** @description Replaces `value` if the bytes are not UTF-8. */
            valueBase64?: string;
        };
        DeadLetterWithEventView: {
            type: string;
            /** @example msg_… */
            messageId: string;
            partition: number;
            offset: number;
            key: string | null;
            eventId: string;
            source: string;
            id: string;
            attempts: number;
            /** Format: date-time */
            deadAt: string;
            /** @description Error of the last attempt. */
            error: components["schemas"]["AttemptFaultView"];
            /** @description Headers of the Kafka record that are not attributes of the event. */
            headers: components["schemas"]["RecordHeaderShape"][];
            /** @description The event in CloudEvents JSON format. */
            event: {
                [key: string]: unknown;
            };
        };
        RedriveBody: {
            /** @description Only these ids. */
            ids?: string[];
            /** @description Redrive only dead letters whose events pass this filter expression. */
            filter?: {
                [key: string]: unknown;
            };
        };
        WaitingEventView: {
            type: string;
            /** @example msg_… */
            messageId: string;
            partition: number;
            offset: number;
            key: string | null;
            eventId: string;
            source: string;
            topic: string;
            /** @description Failed attempts. */
            attempts: number;
            /**
             * Format: date-time
             * @description Null: the event is being sent or waits for another one, or the subscription is not active.
             */
            nextAttemptAt: string | null;
            /** @description Message id of the earlier event of its key that it waits for. */
            waitsFor: string | null;
            /** @description Error of the last attempt. */
            error: components["schemas"]["AttemptFaultView"] | null;
        };
        WaitingPageView: {
            data: components["schemas"]["WaitingEventView"][];
            nextCursor: string | null;
            /** @description Partitions in which more events wait in the topic, as in `stats`. */
            partitions: {
                partition: number;
                /** @description Every event before it is delivered or stored as an exception. */
                floorOffset: number;
                /** @description The topic's end (high watermark), including events of open transactions. */
                endOffset: number;
                /** @description Offsets from the floor to the end. */
                lag: number;
                /** @description Set while the subscription is behind the other ones and reads on its own. */
                behind: {
                    fromOffset: number;
                    /**
                     * @description Why it is behind.
                     * @enum {string}
                     */
                    reason: "start" | "full" | "halted" | "breaker" | "filter" | "seek" | "batch";
                } | null;
            }[];
        };
        RetryNowBody: {
            /** @description Retry only events with these message ids. */
            messageIds?: string[];
        };
        ChosenEventBody: {
            partition: number;
            offset: number;
        };
        ResendBody: {
            events: components["schemas"]["ChosenEventBody"][];
        };
        TestBody: {
            /** @description A CloudEvent in JSON format; `specversion`, `id`, `source`, `type` and `time` are optional. Default: an event of type `millrace.test`. */
            event?: {
                [key: string]: unknown;
            };
        };
        TestDeliveryView: {
            /** @description Whether the endpoint answered 2xx. */
            delivered: boolean;
            /** @example msg_… */
            messageId: string;
            status: number | null;
            durationMs: number;
            error: components["schemas"]["AttemptFaultView"] | null;
        };
        CommitBody: {
            /** @description The cursor of an event. */
            cursor: string;
        };
        ReadTokenBody: {
            /** @default 300 */
            expiresInSeconds?: number;
        };
        ReadTokenView: {
            /**
             * @description For `?access_token=` of the stream.
             * @example mrt_…
             */
            token: string;
            /** Format: date-time */
            expiresAt: string;
        };
        CreateJobBody: {
            topic: string;
            /** @description Only its events. */
            tenant?: string | null;
            /** @description A CloudEvents filter expression. Default: all events. */
            filter?: {
                [key: string]: unknown;
            } | null;
            /**
             * @description Inclusive.
             * @default earliest
             */
            from?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /**
             * @description Exclusive.
             * @default latest
             */
            to?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /**
             * @description Offsets per slice, before the filter.
             * @default 100000
             */
            sliceEvents?: number;
            /**
             * @description From a claim or saved progress.
             * @default 60
             */
            leaseSeconds?: number;
            /**
             * @description A slice fails when so many leases in a row run out without progress.
             * @default 5
             */
            maxAttempts?: number;
            /**
             * @description For an export. Only a file with a single event can be larger.
             * @default 67108864
             */
            maxFileBytes?: number;
            /** @description Makes the request safe to repeat. Default: generated. */
            id?: string;
            /** @description Makes the job an export, which Millrace does without workers. */
            files?: components["schemas"]["FilesBody"] | null;
        };
        JobView: {
            topic: string;
            /** @description Only its events. */
            tenant?: string | null;
            /** @description A CloudEvents filter expression. Default: all events. */
            filter?: {
                [key: string]: unknown;
            } | null;
            /**
             * @description Inclusive.
             * @default earliest
             */
            from?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /**
             * @description Exclusive.
             * @default latest
             */
            to?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /**
             * @description Offsets per slice, before the filter.
             * @default 100000
             */
            sliceEvents?: number;
            /**
             * @description From a claim or saved progress.
             * @default 60
             */
            leaseSeconds?: number;
            /**
             * @description A slice fails when so many leases in a row run out without progress.
             * @default 5
             */
            maxAttempts?: number;
            /**
             * @description For an export. Only a file with a single event can be larger.
             * @default 67108864
             */
            maxFileBytes?: number;
            id: string;
            uid: string;
            /**
             * @description `failed`: all slices have ended, some failed.
             * @enum {string}
             */
            status: "running" | "done" | "failed" | "cancelled";
            /** @description The number of slices by status. */
            slices: {
                total: number;
                pending: number;
                leased: number;
                done: number;
                failed: number;
            };
            /** @description Before the filter. `failed`: left in failed slices. */
            offsets: {
                total: number;
                done: number;
                failed: number;
            };
            /** @description Ranges that were gone when the job read them. Slices list them. */
            gaps: {
                count: number;
                offsets: number;
            };
            /** @description An estimate from the average pace. */
            remainingSeconds: number | null;
            /** @description Null: workers do the job. */
            files: components["schemas"]["FilesView"] | null;
            /** @description The folder of an export. */
            folderUrl: string | null;
            /** @description The reason why an export waits. */
            trouble: {
                code: string;
                message: string;
                /** Format: date-time */
                since: string;
            } | null;
            /** Format: date-time */
            createdAt: string;
            /**
             * Format: date-time
             * @description The job is deleted 30 days later.
             */
            endedAt: string | null;
        };
        JobPageView: {
            data: components["schemas"]["JobView"][];
            nextCursor: string | null;
        };
        SliceView: {
            partition: number;
            fromOffset: number;
            /** @description Exclusive. */
            toOffset: number;
            /** @description Starts at 1. */
            number: number;
            /** @enum {string} */
            status: "pending" | "leased" | "done" | "failed";
            /** @description The saved progress: all events before it are done. */
            nextOffset: number;
            /** @description Rises with each lease of the slice. */
            epoch: number;
            /** Format: date-time */
            leaseExpiresAt: string | null;
            /** @description The JSON that a worker saved last, or null. */
            result: unknown;
            /** @description The reason why the slice failed. */
            error: string | null;
            /** @description Offsets that were gone when the job read them. `toOffset` is exclusive. */
            gaps: {
                fromOffset: number;
                toOffset: number;
                /** @enum {string} */
                reason: "expired" | "truncated" | "deleted" | "unreadable";
            }[];
        };
        SlicePageView: {
            data: components["schemas"]["SliceView"][];
            nextCursor: string | null;
        };
        ExportFileView: {
            partition: number;
            fromOffset: number;
            /** @description Exclusive. */
            toOffset: number;
            /** @description Relative to the job's `folderUrl`. */
            name: string;
            url: string;
            events: number;
            sizeBytes: number;
        };
        ExportFilePageView: {
            data: components["schemas"]["ExportFileView"][];
            nextCursor: string | null;
        };
        ClaimView: {
            /**
             * @description Of the job. Claim again while it is `running`.
             * @enum {string}
             */
            status: "running" | "done" | "failed" | "cancelled";
            /** @description Null: no slice is free. */
            lease: string | null;
            slice: components["schemas"]["SliceView"] | null;
        };
        SliceProgressBody: {
            /** @description As `claim` returned it. */
            lease: string;
            /** @description Any JSON of up to 16384 bytes. Default: the saved result. */
            result?: unknown;
            /** @description All events before it are done. Required with `result`. Default: the saved progress. */
            nextOffset?: number;
        };
        CompleteSliceBody: {
            /** @description As `claim` returned it. */
            lease: string;
            /** @description Any JSON of up to 16384 bytes. Default: the saved result. */
            result?: unknown;
        };
        FailSliceBody: {
            /** @description As `claim` returned it. */
            lease: string;
            /** @description The reason, for the list of slices. */
            error?: string;
        };
        RedriveInput: {
            /** @description If omitted: all waiting ones. */
            ids?: string[];
        };
        ReceiveBody: {
            /** @default 1 */
            max?: number;
            /**
             * @description How long to wait for the first message.
             * @default 1
             */
            waitSeconds?: number;
            /** @description How long the worker has the messages. Default: the queue's setting. */
            leaseSeconds?: number;
        };
        ReceiptsBody: {
            receipts: string[];
        };
        NackBody: {
            receipts: string[];
            /** @description How long the messages wait. Default: the queue's `backoffSeconds`. */
            delaySeconds?: number;
        };
        ExtendBody: {
            receipts: string[];
            /** @description How long the leases last from now on. Default: the queue's setting. */
            leaseSeconds?: number;
        };
        RejectBody: {
            receipts: string[];
            /** @description Shown with the dead letters. */
            reason?: string;
        };
        /** @description RFC 9457 problem details. Some codes have additional members. */
        Problem: {
            /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
            type: string;
            /** @example Unknown field */
            title: string;
            /** @example 400 */
            status: number;
            /** @description A message for people; may change. */
            detail: string;
            /**
             * @description Stable.
             * @example REQUEST.UNKNOWN_FIELD
             */
            code: string;
            /** @description The id of the request in the log. */
            requestId?: string;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    HealthController_live: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @enum {string} */
                        status: "alive";
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    HealthController_ready: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @enum {string} */
                        status: "ready";
                        checks: {
                            name: string;
                            ok: boolean;
                            /** @description A description for operators. */
                            detail?: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    MetricsController_read: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DocumentsController_rest: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DocumentsController_kafka: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    KeysController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    KeysController_create: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CreateKeyBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CreatedKeyView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    KeysController_read: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    KeysController_revoke: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TopicsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TopicPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TopicsController_read: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TopicView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TopicsController_put: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TopicBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TopicView"];
                };
            };
            /** @description The topic was created or adopted. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TopicView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TopicsController_remove: {
        parameters: {
            query?: {
                /** @description Confirms that a managed topic's events are deleted. */
                data?: "delete";
            };
            header?: never;
            path: {
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SchemasController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SchemasController_newest: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
                type: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SchemasController_put: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
                type: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SchemaBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description A new version was created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SchemasController_read: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
                type: string;
                version: number;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SchemasController_putVersion: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
                type: string;
                version: number;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SchemaBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description A new version was created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only subscriptions of this topic. */
                topic?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionsController_create: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CreateSubscriptionBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionsController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionsController_put: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PutSubscriptionBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description Created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionsController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionsController_patch: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/merge-patch+json": components["schemas"]["PatchSubscriptionBody"];
                "application/json": components["schemas"]["PatchSubscriptionBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionActionsController_pause: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionActionsController_resume: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionActionsController_enable: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionActionsController_seek: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SeekBody"];
            };
        };
        responses: {
            /** @description With `dryRun`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SeekPlacesView"];
                };
            };
            202: {
                headers: {
                    /** @description URL of the operation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StartedSeekView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionActionsController_stats: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @description Open connections that read it. */
                        readers: number;
                        partitions: {
                            partition: number;
                            /** @description The next offset to read. */
                            committedOffset: number;
                            startOffset: number;
                            /** @description The topic's end (high watermark), including events of open transactions. */
                            endOffset: number;
                            /** @description Offsets from the cursor to the end. */
                            lag: number;
                            /** @description Whether a reader has its lease now. */
                            leased: boolean;
                        }[];
                    } | {
                        /** @description Messages that wait for a worker. */
                        ready: number;
                        /** @description Offsets of the topic that the filter has not judged yet. */
                        unread: number;
                        /** @description Messages that workers have. */
                        leased: number;
                        /** @description Messages that wait for a time. */
                        delayed: number;
                        /** @description Messages that wait for an earlier one of their key. */
                        blocked: number;
                        /** @description `ready` + `unread` + `leased`: the figure to scale workers by. */
                        backlog: number;
                        /** @description Messages that were rejected, or have used up their deliveries. */
                        deadLetters: number;
                        /** @description Age of the oldest unfinished message; 0 if there is none. */
                        oldestAgeSeconds: number;
                    } | {
                        partitions: {
                            partition: number;
                            /** @description Every event before it is delivered or stored as an exception. */
                            floorOffset: number;
                            /** @description The topic's end (high watermark), including events of open transactions. */
                            endOffset: number;
                            /** @description Offsets from the floor to the end. */
                            lag: number;
                            /** @description Set while the subscription is behind the other ones and reads on its own. */
                            behind: {
                                fromOffset: number;
                                /**
                                 * @description Why it is behind.
                                 * @enum {string}
                                 */
                                reason: "start" | "full" | "halted" | "breaker" | "filter" | "seek" | "batch";
                            } | null;
                        }[];
                        exceptions: {
                            /** @description Events that wait for their next attempt, take longer than a second, or are sent again. */
                            retrying: number;
                            /** @description Events that wait behind another one of the same key. */
                            parked: number;
                            deadLetters: number;
                        };
                        /** @description Limit of exceptions per process. Further events stay in the log. */
                        maxExceptions: number;
                        /**
                         * Format: date-time
                         * @description Time of the first failure since the last success; null: none.
                         */
                        failingSince: string | null;
                        /** @description The last failed attempt; null: none ever failed. */
                        lastFailure: {
                            /** Format: date-time */
                            at: string;
                            error: {
                                code: string;
                                message: string;
                                status?: number;
                                answer?: string;
                            };
                        } | null;
                    } | {
                        partitions: {
                            partition: number;
                            /** @description Every matching event before it is in a file. */
                            floorOffset: number;
                            /** @description The topic's end (high watermark), including events of open transactions. */
                            endOffset: number;
                            /** @description Offsets from the floor to the end. */
                            lag: number;
                        }[];
                        written: {
                            files: number;
                            events: number;
                            sizeBytes: number;
                        };
                        /** @description Whether the destination refuses to replace a file; null: not probed yet. */
                        conditionalWrites: boolean | null;
                        /**
                         * Format: date-time
                         * @description Earlier hours get no more files; null without `successMarker`.
                         */
                        completeBefore: string | null;
                        /**
                         * Format: date-time
                         * @description Time of the first failure since the last success; null: none.
                         */
                        failingSince: string | null;
                        /** @description The last failed attempt; null: none ever failed. */
                        lastFailure: {
                            /** Format: date-time */
                            at: string;
                            error: {
                                code: string;
                                message: string;
                                status?: number;
                                answer?: string;
                            };
                        } | null;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionActionsController_gaps: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        data: {
                            partition: number;
                            fromOffset: number;
                            toOffset: number;
                            /** @enum {string} */
                            reason: "expired" | "truncated" | "deleted" | "unreadable";
                            /** Format: date-time */
                            at: string;
                        }[];
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    FilesController_files: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        data: {
                            url: string;
                            partition: number;
                            fromOffset: number;
                            /** @description The first offset after the file. */
                            toOffset: number;
                            events: number;
                            sizeBytes: number;
                            writtenAt: string;
                        }[];
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    FilesController_flush: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SecretsController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecretsView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SecretsController_rotate: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RotateSecretBody"];
            };
        };
        responses: {
            /** @description The new secret is the first one. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SecretsView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionDeadLettersController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeadLetterPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionDeadLettersController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
                deadLetterId: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeadLetterWithEventView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionDeadLettersController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
                deadLetterId: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubscriptionDeadLettersController_redrive: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RedriveBody"];
            };
        };
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeliveriesController_waiting: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WaitingPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeliveriesController_retryNow: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RetryNowBody"];
            };
        };
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeliveriesController_resend: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ResendBody"];
            };
        };
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeliveriesController_test: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["TestBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TestDeliveryView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OperationsController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    StreamsController_read: {
        parameters: {
            query?: {
                /** @description earliest, latest, an RFC 3339 time, or offset:<partition>:<offset>,…. Default: the committed cursor. */
                from?: string;
                /** @description The cursor of an event. It takes precedence over `from`. */
                cursor?: string;
                /** @description Long poll only. */
                limit?: number;
                /** @description Long poll only. How long to wait for the first event. */
                waitSeconds?: number;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Events as they arrive. Events that were gone or unreadable are reported as a gap. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": string;
                    "application/x-ndjson": string;
                    "application/json": {
                        events: {
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: Record<string, unknown>;
                            /** @description Headers of the record, if there are any. A topic's events show all headers that are not attributes, a stream's events those in the subscription's `recordHeaders`. */
                            headers?: {
                                name: string;
                                value?: string;
                                /** @description Replaces `value` if the bytes are not UTF-8. */
                                valueBase64?: string;
                            }[];
                        }[];
                        cursor: string;
                        gaps?: {
                            partition?: number;
                            fromOffset?: number;
                            toOffset?: number;
                            /** @enum {string} */
                            reason?: "expired" | "truncated" | "deleted" | "unreadable";
                            /** Format: date-time */
                            at?: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    StreamsController_commit: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CommitBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @enum {boolean} */
                        committed: true;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReadTokensController_issue: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["ReadTokenBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ReadTokenView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    LookController_look: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Default: all partitions, ordered by time. */
                partition?: number;
                /** @description earliest (default), latest (the newest ones), an RFC 3339 time, offset:<partition>:<offset>,…, or with `partition` an offset. */
                from?: string;
                /** @description Only events with this partitionkey. */
                key?: string;
                /** @description A filter expression as JSON. */
                filter?: string;
            };
            header?: never;
            path: {
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        data: {
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: Record<string, unknown>;
                            /** @description Headers of the record, if there are any. A topic's events show all headers that are not attributes, a stream's events those in the subscription's `recordHeaders`. */
                            headers?: {
                                name: string;
                                value?: string;
                                /** @description Replaces `value` if the bytes are not UTF-8. */
                                valueBase64?: string;
                            }[];
                        }[];
                        nextCursor: string | null;
                        gaps?: {
                            partition?: number;
                            fromOffset?: number;
                            toOffset?: number;
                            /** @enum {string} */
                            reason?: "expired" | "truncated" | "deleted" | "unreadable";
                            /** Format: date-time */
                            at?: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    publishEvents: {
        parameters: {
            query?: {
                /** @description Plain JSON only: the event type. Default: the topic. */
                type?: string;
                /** @description Plain JSON only: events with the same key stay in order. */
                key?: string;
                /** @description Plain JSON only: must be unique per source. Default: a new UUID. */
                id?: string;
                /** @description Plain JSON only: the source. Default: /topics/{topic}. */
                source?: string;
                /** @description Plain JSON only: the subject of the event. */
                subject?: string;
            };
            header?: never;
            path: {
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/cloudevents+json": Record<string, unknown>;
                "application/cloudevents-batch+json": Record<string, unknown>[];
                "application/json": unknown;
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description Stored. For a batch, a list in the order of the request. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @description The event's CloudEvents id. */
                        id: string;
                        /** @description Every delivery has this id. An event that is published again keeps it. */
                        messageId: string;
                        topic: string;
                        partition: number;
                        offset: number;
                    } | {
                        events: {
                            /** @description The event's CloudEvents id. */
                            id: string;
                            /** @description Every delivery has this id. An event that is published again keeps it. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                        }[];
                    };
                };
            };
            /** @description The event or the request is invalid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description The key is missing or invalid. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description The key may not publish to this topic, or the event has another tenant. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description The topic does not exist. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description An event, the batch or the body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description The content type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description Too many events are waiting for Kafka. See Retry-After. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description Kafka did not acknowledge the events, but may have stored them. See Retry-After. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": {
                        /** @example urn:millrace:error:REQUEST.UNKNOWN_FIELD */
                        type: string;
                        /** @example Unknown field */
                        title: string;
                        /** @example 400 */
                        status: number;
                        /** @description A message for people; may change. */
                        detail: string;
                        /**
                         * @description Stable.
                         * @example REQUEST.UNKNOWN_FIELD
                         */
                        code: string;
                        /** @description The id of the request in the log. */
                        requestId?: string;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    LookController_one: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                topic: string;
                partition: number;
                offset: number;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @description The same for every delivery of the event. */
                        messageId: string;
                        topic: string;
                        partition: number;
                        offset: number;
                        /** @description CloudEvents 1.0, JSON format. */
                        event: Record<string, unknown>;
                        /** @description Headers of the record, if there are any. A topic's events show all headers that are not attributes, a stream's events those in the subscription's `recordHeaders`. */
                        headers?: {
                            name: string;
                            value?: string;
                            /** @description Replaces `value` if the bytes are not UTF-8. */
                            valueBase64?: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only jobs with this status. */
                status?: "running" | "done" | "failed" | "cancelled" | null;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The jobs that the key may see, by id. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobPageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_create: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CreateJobBody"];
            };
        };
        responses: {
            /** @description The same request has created the job before. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description The offsets and slices are fixed. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The job with its progress. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The job and its results are deleted. Files stay. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_slices: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only slices with this status. */
                status?: "pending" | "leased" | "done" | "failed" | null;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Slices with results, errors and gaps. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SlicePageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_files: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The files of an export, oldest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ExportFilePageView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_retry: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Failed slices resume at their saved progress. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobsController_cancel: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The job is cancelled, unless it was done. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobWorkersController_claim: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A slice with a new lease, if one is free. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClaimView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobWorkersController_events: {
        parameters: {
            query: {
                /** @description As `claim` returned it. */
                lease: string;
                /** @description `nextOffset` of the previous page. Default: the saved progress. */
                from?: number;
                limit?: number;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of the leased slice. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @description In the order of their offsets. Any page may be empty. */
                        events: {
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: Record<string, unknown>;
                        }[];
                        /** @description Offsets that were gone when the job read them. `toOffset` is exclusive. */
                        gaps: {
                            fromOffset: number;
                            toOffset: number;
                            /** @enum {string} */
                            reason: "expired" | "truncated" | "deleted" | "unreadable";
                        }[];
                        /** @description The start of the next page. */
                        nextOffset: number;
                        /** @description Whether this is the last page of the slice. */
                        done: boolean;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobWorkersController_progress: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SliceProgressBody"];
            };
        };
        responses: {
            /** @description The progress is saved, and the lease extended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobWorkersController_complete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CompleteSliceBody"];
            };
        };
        responses: {
            /** @description The slice is done. A repeat changes nothing. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JobWorkersController_fail: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["FailSliceBody"];
            };
        };
        responses: {
            /** @description The slice has failed, until a retry. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeadLettersController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                module: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeadLettersController_redrive: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                module: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RedriveInput"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_receive: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReceiveBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        messages: {
                            /** @description Names this delivery in `ack`, `nack` and the others. */
                            receipt: string;
                            /** @description With this one. After a crash, it may be lower. */
                            deliveryCount: number;
                            /** Format: date-time */
                            leaseExpiresAt: string;
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: Record<string, unknown>;
                        }[];
                        /**
                         * @description Why there are none.
                         * @enum {string}
                         */
                        status?: "paused" | "disabled";
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_ack: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReceiptsBody"];
            };
        };
        responses: {
            /** @description The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: Record<string, unknown>;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_nack: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NackBody"];
            };
        };
        responses: {
            /** @description The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: Record<string, unknown>;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_release: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReceiptsBody"];
            };
        };
        responses: {
            /** @description The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: Record<string, unknown>;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_extend: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ExtendBody"];
            };
        };
        responses: {
            /** @description The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: Record<string, unknown>;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_reject: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RejectBody"];
            };
        };
        responses: {
            /** @description The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: Record<string, unknown>;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_peek: {
        parameters: {
            query?: {
                limit?: number;
            };
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        messages: {
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: Record<string, unknown>;
                        }[];
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    QueuesController_stats: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @description Messages that wait for a worker. */
                        ready: number;
                        /** @description Offsets of the topic that the filter has not judged yet. */
                        unread: number;
                        /** @description Messages that workers have. */
                        leased: number;
                        /** @description Messages that wait for a time. */
                        delayed: number;
                        /** @description Messages that wait for an earlier one of their key. */
                        blocked: number;
                        /** @description `ready` + `unread` + `leased`: the figure to scale workers by. */
                        backlog: number;
                        /** @description Messages that were rejected, or have used up their deliveries. */
                        deadLetters: number;
                        /** @description Age of the oldest unfinished message; 0 if there is none. */
                        oldestAgeSeconds: number;
                    };
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PurgeController_purge: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StartedSeekView"];
                };
            };
            /** @description An error; docs/errors.md explains the codes. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
}
