/**
 * `npm run generate` generates this file from the OpenAPI document. Do not edit it.
 * Source: 21bd4a56b65ad5638f28cc901fad26ad79c7619c13103b7b397db090caf75ded
 */
export interface paths {
    "/livez": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Check whether the process responds
         * @description Does not depend on Kafka or Postgres. If it fails, restart the process.
         */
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
        /**
         * Check whether the process is ready
         * @description Returns the result of each check. After a 503, send requests to another process.
         */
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
        /**
         * Read the metrics
         * @description Returns the metrics of this process for Prometheus. The key needs the scope `read` or `manage`, and must have no limit and no tenant.
         */
        get: operations["MetricsController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Find the API
         * @description Returns links to the API documents, and says how to send a key.
         */
        get: operations["DocumentsController_root"];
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
        /**
         * Read the OpenAPI document
         * @description Describes the REST routes of the modules that this process runs.
         */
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
        /**
         * Read the AsyncAPI document
         * @description Describes the public commands and the domain events, with their Kafka topics.
         */
        get: operations["DocumentsController_kafka"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/session": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read the session
         * @description Returns the rights and the expiry of the cookie's session, or 204 without one.
         */
        get: operations["SessionController_read"];
        put?: never;
        /**
         * Start a session
         * @description Sets a cookie with which pages of Millrace's own origin, such as the console, have the rights of the key. This request needs the key itself.
         */
        post: operations["SessionController_start"];
        /**
         * End the session
         * @description Removes the cookie from the browser. To end copies of it too, revoke the key.
         */
        delete: operations["SessionController_end"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/encryption": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read the state of the encryption key
         * @description Asks every process for its keys, and returns the stage of a rotation. After a process was killed, this takes 10 s once.
         */
        get: operations["EncryptionController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/encryption/reencrypt": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Encrypt anew with the present key
         * @description Works for a few seconds, and retires the old key if nothing needs it. Repeat it while the stage is `reencrypting`. All processes must write with the new key.
         */
        post: operations["EncryptionController_reencrypt"];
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
        /**
         * List keys
         * @description Returns the rights of each key, sorted by id, but not the keys themselves.
         */
        get: operations["KeysController_list"];
        put?: never;
        /**
         * Create a key
         * @description Only this response contains the key. Scopes select its actions; `topics`, `subscriptions` and `tenant` limit its reach. A key that expires can only create keys that expire no later.
         */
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
        /**
         * Read a key's rights
         * @description Returns scopes, limits, expiry and last use. To change a key, create another key.
         */
        get: operations["KeysController_read"];
        put?: never;
        post?: never;
        /**
         * Revoke a key
         * @description The key, its read tokens and its sessions stop working in all processes within a second.
         */
        delete: operations["KeysController_revoke"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/people": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List who is signed in
         * @description Returns the people whose last session has not expired, sorted by id.
         */
        get: operations["PeopleController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/people/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * End a person's sign-in
         * @description Their sessions, streams and tokens end within a second. The provider decides whether they can sign in again.
         */
        delete: operations["PeopleController_end"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/tenants/{id}/portal-links": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Create a link to a tenant's portal
         * @description Whoever opens the link first can manage the tenant's webhooks on topics with `portal`, for an hour. It registers a tenant that is only named. It needs a key without limits.
         */
        post: operations["PortalLinksController_create"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/sessions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Exchange a link's code for a token
         * @description The portal's page calls this. A code works once, and its token for an hour.
         */
        post: operations["PortalLinksController_exchange"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/restore": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List what a restore has suspended
         * @description Each of these may have been revoked or deleted after the backup.
         */
        get: operations["RestoreController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/restore/confirm": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Confirm a restore
         * @description Gives the suspended keys their rights back, resumes the subscriptions, and returns both. First revoke and delete those that must stay gone.
         */
        post: operations["RestoreController_confirm"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sign-in": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Find the page for single sign-on
         * @description Returns null if no identity provider is configured.
         */
        get: operations["SignInController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sign-in/start": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Start a sign-in
         * @description Returns the provider's page, and sets a cookie that lasts 15 minutes.
         */
        post: operations["SignInController_start"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sign-in/finish": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Finish a sign-in
         * @description Checks the provider's answer, and starts a session with the person's role.
         */
        post: operations["SignInController_finish"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sign-in/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Check the settings of sign-in
         * @description Reads the provider's metadata, and tries the client's id and secret.
         */
        get: operations["SignInController_check"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/tenants": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List tenants
         * @description Returns the registered tenants with their health and last activity. A tenant's key gets only its own.
         */
        get: operations["TenantsController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/tenants/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a tenant
         * @description Returns its definition, health and last activity, with an `ETag` for `If-Match`. A tenant that is only named in events, keys or subscriptions is not found.
         */
        get: operations["TenantsController_get"];
        /**
         * Register or replace a tenant
         * @description Sets its name, metadata and limits. The id is the value of `tenant` in its events, keys and subscriptions, which may exist already. It needs a key without limits. A repeat is safe.
         */
        put: operations["TenantsController_put"];
        post?: never;
        /**
         * Delete a tenant
         * @description Revokes its keys and refuses its id at once. Then deletes its subscriptions with their dead letters, its batch jobs, scheduled events, schedules and sources. Its events stay until retention ends. The tenant need not be registered, and a repeat returns the same operation.
         */
        delete: operations["TenantDeletionController_delete"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/tenants/{id}/deletion": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read the progress of a tenant's deletion
         * @description Returns the progress of each module, and why one fails. It is kept until the id is released.
         */
        get: operations["TenantDeletionController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/tenants/{id}/release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Release the id of a deleted tenant
         * @description The id then works like a new one. Returns 409 while the deletion runs, and without `force` while a topic has events from before its end.
         */
        post: operations["TenantDeletionController_release"];
        delete?: never;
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
        /**
         * List topics
         * @description Returns the topics within the key's limits, sorted by name. The scope `consume` is enough.
         */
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
        /**
         * Read a topic
         * @description Returns its settings, with partitions and retention as Kafka has them now.
         */
        get: operations["TopicsController_read"];
        /**
         * Create, adopt or change a topic
         * @description Omitted fields keep their values. Millrace adopts a topic that already exists in Kafka, and does not change it there.
         */
        put: operations["TopicsController_put"];
        post?: never;
        /**
         * Delete a topic
         * @description Deletes a managed topic with its events, which needs `?data=delete`. An adopted topic stays in Kafka. Returns 409 while it has subscriptions, and without `force` while anything publishes to it.
         */
        delete: operations["TopicsController_remove"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/offsets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a topic's offsets
         * @description Returns where each partition begins and ends, and names the partitions that have no leader.
         */
        get: operations["TopicsController_offsets"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/adoptable-topics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the topics that can be adopted
         * @description Returns the topics that Kafka has and the catalog lacks, without internal ones. `PUT /v1/topics/{topic}` adopts one. The key must have no limits and no tenant.
         */
        get: operations["AdoptableTopicsController_list"];
        put?: never;
        post?: never;
        delete?: never;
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
        /**
         * List the event types of a topic
         * @description Returns the description of each type, and the newest version number of its schema.
         */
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
        /**
         * Read an event type
         * @description Returns its description, its examples and the newest version of its schema.
         */
        get: operations["SchemasController_newest"];
        /**
         * Register an event type or its schema
         * @description Omitted fields keep their values. Only a changed schema becomes the next version. Millrace checks events only if the topic has `checkSchemas` or a stricter setting; `checking` shows which.
         */
        put: operations["SchemasController_put"];
        post?: never;
        /**
         * Delete an event type
         * @description Removes it from the catalogue, with all versions of its schema. Events and filters stay.
         */
        delete: operations["SchemasController_delete"];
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
        /**
         * Read a version of a schema
         * @description Versions are numbered from 1, and their schemas never change.
         */
        get: operations["SchemasController_read"];
        /**
         * Register a schema under a version
         * @description The version must be the next one, or already contain this schema.
         */
        put: operations["SchemasController_putVersion"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/test/{type}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Test a webhook with a type's example
         * @description Sends an event of this type at once, with its first example as payload, and returns the result. Millrace does not store or retry it.
         */
        post: operations["ExamplesController_send"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/event-types": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List event types
         * @description Returns the event types of the portal's topics, up to 5000 of each.
         */
        get: operations["PortalCatalogueController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/event-types/{type}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read an event type
         * @description Returns its description, its newest schema and its examples.
         */
        get: operations["PortalCatalogueController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/test/{type}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Test an endpoint with a type's example
         * @description Sends the first example at once, and returns the result. It is not retried.
         */
        post: operations["PortalCatalogueController_test"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/schema-faults": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a topic's schema faults
         * @description Counts stored events that failed their schema check, also the records of Kafka producers, by type, tenant and reason. Returns up to 1,000 groups, the most recent first. A tenant's key gets only its own.
         */
        get: operations["SchemaFaultsController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/scheduled-events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a topic's scheduled events
         * @description Lists the events that are not published yet: the failed ones first, then by time.
         */
        get: operations["ScheduledEventsController_list"];
        put?: never;
        /**
         * Publish one event or a batch later
         * @description Takes what publishing takes, and either `publishAt` or `delaySeconds`. An event in JSON format may have either as a member, which replaces the query. Checks rights, size and schema now, and responds when Postgres has every event. At its time, each is published once. A repeat with the same id, content and time adds nothing, unless it has `replace`, which may also be a member.
         */
        post: operations["scheduleEvents"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/scheduled-events/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a scheduled event
         * @description Finds it by the event's id. A published event is remembered for 24 hours after its time.
         */
        get: operations["ScheduledEventsController_get"];
        put?: never;
        post?: never;
        /**
         * Cancel a scheduled event
         * @description Deletes an event that waits or has failed. After a 204 it will not be published. Responds with 409 if it is too late.
         */
        delete: operations["ScheduledEventsController_cancel"];
        options?: never;
        head?: never;
        /**
         * Give a scheduled event another time
         * @description Send either `publishAt` or `delaySeconds`. A failed event is tried again at that time. Responds with 409 if it is too late.
         */
        patch: operations["ScheduledEventsController_reschedule"];
        trace?: never;
    };
    "/v1/schedules": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List schedules
         * @description Returns the schedules that the key may see, sorted by id.
         */
        get: operations["SchedulesController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/schedules/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a schedule
         * @description Returns its definition, its next five runs and its last one.
         */
        get: operations["SchedulesController_read"];
        /**
         * Create or change a schedule
         * @description Publishes an event at every time that the cron expression names, or every `everySeconds`. The key also needs the scope `publish`. Omitted fields get their defaults. An unchanged definition changes nothing, and a paused schedule stays paused.
         */
        put: operations["SchedulesController_put"];
        post?: never;
        /**
         * Delete a schedule
         * @description A run that is already due is still published.
         */
        delete: operations["SchedulesController_delete"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/schedules/{id}/pause": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Pause a schedule
         * @description The schedule has no runs until it is resumed.
         */
        post: operations["SchedulesController_pause"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/schedules/{id}/resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Resume a paused schedule
         * @description It continues with its next run. The runs of the pause are not made up for.
         */
        post: operations["SchedulesController_resume"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List sources
         * @description Returns the sources that the key may see.
         */
        get: operations["SourcesController_list"];
        put?: never;
        /**
         * Create a source
         * @description Without `id`, Millrace generates one: this is how a tenant's key creates a source. Returns 409 if the id is taken. The key also needs the right to publish to the topic. With the header `Idempotency-Key`, the generated id follows from that key, so a repeat creates nothing and returns the first result.
         */
        post: operations["SourcesController_create"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a source
         * @description Returns its definition, URL and health, with an `ETag` for `If-Match`.
         */
        get: operations["SourcesController_get"];
        /**
         * Create or replace a source
         * @description Opens `/in/{id}` for a provider's webhooks. The key also needs the right to publish to the topic. A repeat is safe. It returns 409 unless it names the tenant that the source has.
         */
        put: operations["SourcesController_put"];
        post?: never;
        /**
         * Delete a source
         * @description Closes its URL, and deletes its secrets and refusals. The topic keeps its events.
         */
        delete: operations["SourcesController_delete"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sources/{id}/refusals": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a source's last refusals
         * @description Returns the last ten refused requests of each reason, newest first. A refusal appears within a second.
         */
        get: operations["SourcesController_refusals"];
        put?: never;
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
        /**
         * List subscriptions
         * @description Returns the subscriptions that the key may see, sorted by id. All conditions of the query must hold.
         */
        get: operations["SubscriptionsController_list"];
        put?: never;
        /**
         * Create a subscription
         * @description Subscribes to a topic as a stream, queue, webhook or batch. By default, it gets only events from now on. Without `id`, Millrace generates one. Returns 409 if the id is taken. With the header `Idempotency-Key`, the generated id follows from that key, so a repeat creates nothing and returns the first result.
         */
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
        /**
         * Read a subscription
         * @description Returns its definition, status and health, with an `ETag` for `If-Match`.
         */
        get: operations["SubscriptionsController_get"];
        /**
         * Create or replace a subscription
         * @description A repeat is safe: PUT never moves a position, rotates a secret or ends a pause. It returns 409 unless it names the tenant that the subscription has.
         */
        put: operations["SubscriptionsController_put"];
        post?: never;
        /**
         * Delete a subscription
         * @description Also deletes its positions, gaps and dead letters. The topic keeps its events. A batch subscription first writes the events that it has collected.
         */
        delete: operations["SubscriptionsController_delete"];
        options?: never;
        head?: never;
        /**
         * Change a subscription
         * @description Applies a JSON merge patch. Omitted fields keep their values.
         */
        patch: operations["SubscriptionsController_patch"];
        trace?: never;
    };
    "/v1/subscriptions/{id}/compare": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Compare a queue with a definition
         * @description Says how the queue differs from the given fields, and changes nothing. Clients call it before they use a queue. The scope `consume` shows no filter and no transform.
         */
        post: operations["SubscriptionsController_compare"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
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
        /**
         * Pause a subscription
         * @description Millrace starts no new deliveries. Events wait in the topic, within its retention.
         */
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
        /**
         * Resume a paused or disabled subscription
         * @description Delivery continues where it stopped.
         */
        post: operations["SubscriptionActionsController_resume"];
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
        /**
         * Replay or skip events
         * @description Moves the subscription to a time, to offsets, or to an end of the topic. `dryRun` only returns the offsets, and a `confirmation` that moves it to exactly these offsets.
         */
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
        /**
         * Read a subscription's progress
         * @description Shows how far it is behind its topic. The fields depend on its kind.
         */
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
        /**
         * List missed events
         * @description Returns the ranges that were gone or unreadable when the subscription reached them.
         */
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
        /**
         * List written files
         * @description Returns the files of a batch subscription, each with its range of offsets.
         */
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
        /**
         * Write open batches now
         * @description Writes the events that a batch subscription has not yet put into files. They are there when the operation is `done`.
         */
        post: operations["FilesController_flush"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List endpoints
         * @description Returns the tenant's webhooks on the topics of the portal, sorted by id.
         */
        get: operations["PortalEndpointsController_list"];
        put?: never;
        /**
         * Add an endpoint
         * @description Creates a webhook with the default settings. It gets events from now on, from all present and future topics of the portal. With the header `Idempotency-Key`, the generated id follows from that key, so a repeat creates nothing and returns the first result.
         */
        post: operations["PortalEndpointsController_create"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read an endpoint
         * @description Returns its URL, event types and status.
         */
        get: operations["PortalEndpointsController_get"];
        put?: never;
        post?: never;
        /**
         * Delete an endpoint
         * @description Its undelivered events and its deliveries go with it.
         */
        delete: operations["PortalEndpointsController_delete"];
        options?: never;
        head?: never;
        /**
         * Change an endpoint
         * @description A new URL applies from the next attempt, and new event types to new events.
         */
        patch: operations["PortalEndpointsController_change"];
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/pause": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Pause an endpoint
         * @description Its events wait, as long as their topic keeps them.
         */
        post: operations["PortalEndpointsController_pause"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Resume an endpoint
         * @description A paused or disabled endpoint continues where it has stopped.
         */
        post: operations["PortalEndpointsController_resume"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/progress": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read an endpoint's progress
         * @description Counts the events that it has not got, and gives the cause and the next attempt.
         */
        get: operations["PortalActionsController_progress"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/secret/reveal": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reveal an endpoint's secret
         * @description Returns the secrets that sign its requests. The audit log records this.
         */
        post: operations["PortalActionsController_reveal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/secret/rotate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Rotate an endpoint's secret
         * @description Adds a new secret. The former ones also sign until they expire. With `secret`, a repeat changes nothing.
         */
        post: operations["PortalActionsController_rotate"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Test an endpoint
         * @description Sends a test event at once, and returns the result. It is not retried.
         */
        post: operations["PortalActionsController_test"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/deliveries/{deliveryId}/resend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Resend a delivery
         * @description Sends its event again, whether it was delivered, was given up, or waits.
         */
        post: operations["PortalActionsController_resend"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/retry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Retry failed deliveries
         * @description Sends the events again that were given up since a time, and retries all that wait. It counts both.
         */
        post: operations["PortalActionsController_retry"];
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
        /**
         * Read a webhook's secrets
         * @description Returns the secrets that sign its requests according to Standard Webhooks.
         */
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
        /**
         * Rotate a webhook's secret
         * @description Adds a secret. Millrace also signs with the previous ones until they expire.
         */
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
        /**
         * List dead letters
         * @description Returns the events that Millrace gave up, oldest first, without payloads.
         */
        get: operations["SubscriptionDeadLettersController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/dead-letters/{messageId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a dead letter
         * @description Returns the event and its last error, even if the topic no longer has the event.
         */
        get: operations["SubscriptionDeadLettersController_get"];
        put?: never;
        post?: never;
        /**
         * Delete a dead letter
         * @description Deletes it permanently. The topic does not change. If several have this id, it needs `partition` and `offset`.
         */
        delete: operations["SubscriptionDeadLettersController_delete"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/dead-letters/delete": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Delete many dead letters
         * @description Deletes those in `ids` or `group`, or `all`, permanently. `dryRun` only counts them, and returns a `confirmation` that deletes the counted ones and no others.
         */
        post: operations["SubscriptionDeadLettersController_deleteMany"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/failure-groups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List failure groups
         * @description Groups retries and dead letters by event type and cause, the largest group first. A retry and a deletion accept the id of a group.
         */
        get: operations["DeliveriesController_failureGroups"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/retry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Retry jobs or deliveries
         * @description Tries those in `ids` now, whether they are dead, retrying or delayed. Without `ids`, it takes all in `state`, or those of a `group` or `filter`. Dead ones get all their attempts again. `dryRun` only counts dead ones, and returns a `confirmation` that retries these and no others.
         */
        post: operations["DeliveriesController_retry"];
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
        /**
         * Send events again
         * @description Sends events of the topic again, whether they were delivered or not. They keep their message ids.
         */
        post: operations["DeliveriesController_resend"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/resend-range": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Send a range again
         * @description Sends a queue or a webhook the events that it matches in a range of time or offsets again, while its live work goes on. `dryRun` counts them, names the consumers downstream, and returns a `confirmation` that resends exactly that range.
         */
        post: operations["DeliveriesController_resendRange"];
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
        /**
         * Test a webhook
         * @description Sends one event at once and returns the result. Millrace does not store or retry it.
         */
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
        /**
         * Read an operation's progress
         * @description Shows a resend, retry, seek, purge or flush. The `Location` of their 202 responses leads here.
         */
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
        /**
         * Read a stream
         * @description `Accept` selects SSE, NDJSON or a long poll. Readers with a key share the partitions; each reader with a token gets every event. Reading commits nothing.
         */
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
        /**
         * Commit a cursor
         * @description Saves a reader's position, so the next reader resumes after it. Returns 409 if the reader has lost its partitions.
         */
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
        /**
         * Create a read token
         * @description The token lets a browser read this stream with `?access_token=` until it expires.
         */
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
        /**
         * Read a topic's events
         * @description Reads from `from` up to `to`, without a subscription. `Accept` selects a page of JSON, or SSE or NDJSON, which follow the topic if `to` is missing.
         */
        get: operations["BrowseController_browse"];
        put?: never;
        /**
         * Publish one event or a batch
         * @description Responds when Kafka has acknowledged every event. Send CloudEvents 1.0 in structured, binary or batch mode, or plain JSON, which becomes the data of an event. For plain JSON, the parameter `ext.<name>` sets an extension. If one event of a batch is invalid, none is stored, unless you set `partial`. After a 503, events may have been stored: send them again with the same ids. If such a repeat in JSON format has the member `firstAttemptAgeSeconds`, Millrace looks for its first attempt. If other calls may use the same `id`, also send a `callId` with each attempt.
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
        /**
         * Read one event
         * @description Returns the event at a position, such as the one that a publish response names.
         */
        get: operations["BrowseController_one"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/try-filter": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Try a filter or a transform
         * @description Applies a filter to the last events of each partition, and returns the result for each event, newest first. With a transform, it also returns some payloads before and after. It stores and sends nothing.
         */
        post: operations["TryFilterController_try"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/attempts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List attempts
         * @description Returns the attempts of a webhook, a queue or a batch subscription, newest first: one item per event and attempt. An attempt appears some seconds after its end. A stream has none. A search by `type`, `eventId` or `messageId` reads a limited part: repeat it with `cursor` until `nextCursor` is null.
         */
        get: operations["AttemptsController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/attempts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a tenant's attempts
         * @description Returns the attempts of all webhooks of a tenant, newest first. It selects and searches like a subscription's list.
         */
        get: operations["AttemptsController_listOfTenant"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/deliveries/{deliveryId}/attempts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the attempts of a delivery
         * @description Returns the attempts of a webhook's delivery or a queue's job, newest first. It takes a message id, or the publisher's own id with `source` and `tenant`.
         */
        get: operations["AttemptsController_listOfDelivery"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/audit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the audit log
         * @description Returns who has changed something or read a secret, newest first, within the key's limits. Entries about keys need the scope `admin`. An entry appears a moment after its change.
         */
        get: operations["AuditLogController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/retention": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read how long payloads stay
         * @description Returns the longest time for which a payload, or a part of one, can stay by the present settings, and the places that have no limit. `millrace doctor` prints it.
         */
        get: operations["RetentionController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/counts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Count jobs or deliveries by state
         * @description For a queue or a webhook. The scope `consume` is enough only for a queue.
         */
        get: operations["CountersController_counts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/overview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Show what flows, fails and lags
         * @description Adds up the last 15 minutes, and lists the subscriptions and consumer groups that need attention, with the reason. It covers only what the key may see.
         */
        get: operations["CountersController_overview"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/series": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get rates, latency and backlog per minute
         * @description Returns up to 12 hours of everything that the key may see, of one topic, or of one subscription. An unknown name has no events.
         */
        get: operations["CountersController_series"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/events/{partition}/{offset}/deliveries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List an event's deliveries
         * @description Lists the topic's subscriptions, matching ones first: why each matches or does not, its attempts, the event's present state, and what comes next. `groups` says how far the topic's consumer groups are.
         */
        get: operations["EventDeliveriesController_deliveries"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/topics/{topic}/waits": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Wait for many events
         * @description Responds as soon as the subscriptions have finished some of these events, and lists those. A wait that fails has its own `problem`. The request changes nothing. With only the scope `consume`, name your queues in `subscriptions`, and give each `messageId`.
         */
        post: operations["EventDeliveriesController_waits"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Search the events of all topics
         * @description Lists stored events by text, tenant, type and time, newest first. Each request reads a limited part: repeat it with `cursor` until `nextCursor` is null.
         */
        get: operations["EventDeliveriesController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/events/{messageId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Find an event by its message id
         * @description Searches for all stored copies of an event, newest first. Each request reads a limited part: repeat it with `cursor` until `nextCursor` is null.
         */
        get: operations["EventDeliveriesController_find"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/deliveries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a customer's events
         * @description Returns up to 50 events, newest first, with a row for each endpoint that wants them. The states `delayed`, `running`, `retrying` and `dead` without a search come by endpoint instead.
         */
        get: operations["PortalDeliveriesController_deliveries"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/attempts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the attempts of a customer's endpoints
         * @description Newest first. It selects and searches like a subscription's list.
         */
        get: operations["PortalDeliveriesController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/portal/endpoints/{id}/deliveries/{deliveryId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a customer's delivery
         * @description Returns the request that carries its event, and its attempts.
         */
        get: operations["PortalDeliveriesController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/groups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List consumer groups with their lag and state
         * @description Returns a row for each group, summed over the registered topics that the key may see. An admin also gets the groups of other topics. A tenant's key, or one that is limited to subscriptions, sees none.
         */
        get: operations["GroupsController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/groups/{group}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Describe a consumer group
         * @description Returns its state, lag, rate and queue in each topic. An admin also gets its members. Percent-encode the id.
         */
        get: operations["GroupsController_describe"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/groups/{group}/partitions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a consumer group's partitions
         * @description Returns the members, the committed offset, the end and the lag of each partition, as Kafka's own tools do.
         */
        get: operations["GroupsController_partitions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/groups/{group}/mute": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Mute a consumer group
         * @description The group keeps its state, but raises no alarm in any topic until you unmute it. An id with `*` is a pattern, which also mutes groups that appear later. It needs a key without limits. Percent-encode the id.
         */
        post: operations["GroupsController_mute"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/groups/{group}/unmute": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Unmute a consumer group
         * @description Takes an id or a muted pattern. Trouble that has begun during the mute raises its notification now.
         */
        post: operations["GroupsController_unmute"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/subscriptions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List subscriptions with their figures
         * @description Returns the subscriptions that the key may see, with their health, backlog and the deliveries of the last hour. `sort` orders the whole list; unknown figures count as lowest.
         */
        get: operations["ListsController_subscriptions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/topics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List topics with their figures
         * @description Returns the topics that the key may see, with their size, their subscriptions and the events of the last hour. `sort` orders the whole list; unknown figures count as lowest.
         */
        get: operations["ListsController_topics"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/activity/map": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get the map of the system
         * @description Returns the topics that the key may see, with their publishers and readers, rates and states. The key must have no tenant, and no limit on subscriptions.
         */
        get: operations["MapController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/timelines/{correlationId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Show a timeline
         * @description Lists the events and reminders of a chain as a tree, with their deliveries. The message id of any of its events also names the chain. Each request does limited work: repeat it with `cursor` until `nextCursor` is null. The key needs the scope `inspect`, or both `manage` and `consume`.
         */
        get: operations["TimelinesController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/deliveries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a webhook's deliveries
         * @description Returns up to 100 deliveries, newest first. A list of unfinished or dead ones, or of a failure group, begins with the oldest of each partition instead. Each request reads a limited part: repeat it with `cursor` until `nextCursor` is null.
         */
        get: operations["WebhookDeliveriesController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/subscriptions/{id}/deliveries/{deliveryId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read a delivery
         * @description Takes a message id, or the publisher's own id with `source` and `tenant`. Of duplicates, the newest counts, unless `partition` and `offset` name one. The request is rebuilt from the webhook's present settings, without secret values.
         */
        get: operations["WebhookDeliveriesController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Describe the cluster
         * @description Returns the brokers with their disks, the quorum of controllers, and the number of partitions in each state. `omissions` names the facts that Kafka did not return.
         */
        get: operations["ClusterController_read"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/permissions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Check Millrace's permissions in Kafka
         * @description Returns the ACLs that Millrace's Kafka user lacks, for its own topics and groups and for each topic of the catalog. It changes nothing.
         */
        get: operations["ClusterController_permissions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/topics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List Kafka's topics
         * @description Returns replication and size of each topic, also of those outside the catalog.
         */
        get: operations["ClusterController_topics"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/cluster/partitions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List partitions
         * @description Returns leaders, followers and in-sync replicas. `sort=state` lists the worst first.
         */
        get: operations["ClusterController_partitions"];
        put?: never;
        post?: never;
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
        /**
         * List a module's dead letters
         * @description Returns the messages between modules that this module could not handle, oldest first. Ask a process that runs the module.
         */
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
        /**
         * Redrive a module's dead letters
         * @description Handles the messages in `ids` again, or all of them, up to 1,000 per call.
         */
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
        /**
         * Receive messages
         * @description Leases up to `max` messages, and waits up to `waitSeconds` for the first. A message returns to the queue if its lease ends without a result. `ack` and `nack` settle earlier messages in the same request.
         */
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
        /**
         * Acknowledge messages
         * @description Finishes messages permanently. Check `results`: each receipt has its own.
         */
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
        /**
         * Return failed messages
         * @description The messages return after `delaySeconds` or the queue's back-off. The delivery counts towards `retry.maxAttempts`.
         */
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
        /**
         * Return or snooze messages
         * @description The delivery does not count. The messages return at once, or with `delaySeconds` or `unhandledSeconds` after a pause. They keep their `progress`.
         */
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
        /**
         * Extend leases
         * @description The leases last `leaseSeconds` from now on. The receipts stay valid.
         */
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
        /**
         * Reject messages
         * @description The messages become dead letters without further deliveries.
         */
        post: operations["QueuesController_reject"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/heartbeat": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Report a consumer group member's partitions
         * @description For a queue with `consumerGroup`. `withMillrace` calls it about once a second. It returns the offsets to commit, and moves the queue to where the group has got without it. It fails with 503 while one of the partitions is not served.
         */
        post: operations["QueuesController_heartbeat"];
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
        /**
         * Peek at waiting messages
         * @description Returns messages that wait for a worker, without leasing them. It also shows those settings of the queue that workers rely on, if they are set.
         */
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
        /**
         * Count a queue's jobs
         * @description Returns the number of jobs in each state. Scale workers by `backlog`.
         */
        get: operations["QueuesController_stats"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/jobs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List a queue's jobs
         * @description Returns jobs without leasing them. A page can be short or empty: only a `nextCursor` of null ends the list.
         */
        get: operations["QueueJobsController_list"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/jobs/{jobId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Show a job
         * @description Finds the newest job with this message id, or with this id of its publisher. It can wait for a change. A token sees only the state, the progress and the result.
         */
        get: operations["QueueJobsController_get"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/jobs/{jobId}/cancel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Cancel a job
         * @description No worker gets the job from now on. A worker that has it learns of that when it extends its lease. For a finished job, the response is 409. A unique job that was merged stands for the one that has replaced it.
         */
        post: operations["QueueJobsController_cancel"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/jobs/{jobId}/reject": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reject a job
         * @description Makes a waiting job a dead letter, so that the next job of its key goes on. The response is 409 if the job has ended otherwise, is still unread, or stays running for three seconds.
         */
        post: operations["QueueJobsController_reject"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/jobs/{jobId}/tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Create a token for one job
         * @description The token lets a browser read this job's state, progress and result with `?access_token=` until it expires.
         */
        post: operations["QueueJobsController_token"];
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
        /**
         * Empty a queue
         * @description Finishes all messages from before the request, also leased ones. Dead letters stay.
         */
        post: operations["PurgeController_purge"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/jobs/purge": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Empty some states of a queue
         * @description Cancels up to 500 jobs in these states. Repeat the request with `nextCursor` until that is null. Jobs stay if they were added after the first request, or if a worker has got them meanwhile.
         */
        post: operations["PurgeController_purgeStates"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{id}/waits": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Wait for many jobs
         * @description Responds as soon as some of these jobs have ended, and lists those with their results. A wait that fails has its own `problem`. A unique job that was merged stands for the one that has replaced it. The request changes nothing.
         */
        post: operations["WaitsController_wait"];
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
        /**
         * List batch jobs
         * @description Returns the jobs that the key may see, sorted by id.
         */
        get: operations["JobsController_list"];
        put?: never;
        /**
         * Create a batch job
         * @description Fixes a range of a topic and cuts it into slices for workers. With `files`, Millrace exports the range itself. With the header `Idempotency-Key`, the generated id follows from that key, so a repeat creates nothing and returns the first result.
         */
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
        /**
         * Read a batch job
         * @description Returns its definition and progress, with an estimate of the remaining time.
         */
        get: operations["JobsController_get"];
        put?: never;
        post?: never;
        /**
         * Delete a batch job
         * @description Deletes the job and its results. Exported files stay.
         */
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
        /**
         * List a job's slices
         * @description Returns the offsets, result, error and gaps of each slice.
         */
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
        /**
         * List an export's files
         * @description Returns the written files with their ranges, oldest first.
         */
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
        /**
         * Retry failed slices
         * @description Each failed slice resumes at its saved progress.
         */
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
        /**
         * Cancel a batch job
         * @description Ends the job and its leases permanently, unless it is done.
         */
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
        /**
         * Claim a slice
         * @description Leases a slice to the caller. If none is free, `lease` and `slice` are null.
         */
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
        /**
         * Read a leased slice
         * @description Returns a page of its events, by default from the saved progress.
         */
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
        /**
         * Save a slice's progress
         * @description Saves `nextOffset` together with `result`, and extends the lease.
         */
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
        /**
         * Complete a slice
         * @description Ends the slice. Without `result`, the saved one stays. A repeat changes nothing.
         */
        post: operations["JobWorkersController_complete"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/batch-jobs/{id}/release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Release a slice
         * @description Frees the slice for another worker, at its saved progress. The lease does not count as an attempt.
         */
        post: operations["JobWorkersController_release"];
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
        /**
         * Fail a slice
         * @description Ends the slice with an error. No worker gets it until the job is retried.
         */
        post: operations["JobWorkersController_fail"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/in/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Receive a provider's webhook in a query
         * @description For Twilio, which can call with GET, and for Meta's handshake. Every source answers HEAD with 200.
         */
        get: operations["receiveWebhookByGet"];
        put?: never;
        /**
         * Receive a provider's webhook
         * @description The provider's signature replaces the API key. Responds when the event is in the source's topic. A repeat within four days gets the same response, and is dropped.
         */
        post: operations["receiveWebhook"];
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
        SessionBody: {
            /** @default 7200 */
            expiresInSeconds?: number;
        };
        ReencryptBody: {
            /**
             * @description Retires the old key without waiting for `signaturesEndAt`. Its receipts, read tokens and sessions end when it is removed.
             * @default false
             */
            now?: boolean;
        };
        CreateKeyBody: {
            /**
             * @description Default: generated by the server.
             * @example shop
             */
            id?: string;
            /** @description `admin` includes all others. `browse` and `operate` include `inspect`. A route that takes one of these three names it in `x-narrow-scope`. */
            scopes: ("publish" | "read" | "inspect" | "browse" | "operate" | "consume" | "manage" | "admin")[];
            /** @description Limits the key to these topics. */
            topics?: string[] | null;
            /** @description Limits the key to these subscriptions, and to the topics in `topics`. */
            subscriptions?: string[] | null;
            /** @description With `subscriptions`: further topics to which the key may publish, but which it cannot read. Without `topics`, it may publish only to these and to its subscriptions' topics. */
            publishTopics?: string[] | null;
            /** @description Limits the key to this tenant's events and subscriptions. */
            tenant?: string | null;
            /**
             * Format: date-time
             * @description When the key stops working. Default: never.
             */
            expiresAt?: string | null;
            /**
             * @description Also returns credentials for SQS clients, with the same rights.
             * @default false
             */
            sqs?: boolean;
        };
        BrandingBody: {
            /** @description Your company's name. */
            name?: string | null;
            /** @description An `https:` or `data:image/` URL. */
            logoUrl?: string | null;
            /**
             * @description Of buttons and links.
             * @example #5b3df5
             */
            color?: string | null;
        };
        PortalLinkBody: {
            /** @description The customer can change nothing, send nothing and see no secret. */
            readOnly?: boolean;
            /**
             * @description How long the link waits to be used.
             * @default 900
             */
            expiresInSeconds?: number;
            branding?: components["schemas"]["BrandingBody"] | null;
        };
        PortalSessionBody: {
            /** @description From the link's fragment. */
            code: string;
        };
        StartSignInBody: {
            /** @description The page to open afterwards: a path below `/console`. */
            next?: string;
        };
        FinishSignInBody: {
            /** @description The whole query of the provider's redirect. */
            query: string;
        };
        TenantLimitsBody: {
            /** @description The most webhook subscriptions that the tenant can have. null: no limit. */
            endpoints?: number | null;
            /** @description How many of the tenant's events all processes together accept. null: no limit. */
            eventsPerSecond?: number | null;
        };
        TenantBody: {
            /** @description A name for people. */
            name?: string | null;
            /** @description Your own notes: at most 50 texts, with 4096 bytes as JSON. */
            metadata?: {
                [key: string]: string;
            } | null;
            /** @description A limit that is missing or null does not apply. */
            limits?: components["schemas"]["TenantLimitsBody"] | null;
        };
        ReleaseTenantBody: {
            /**
             * @description Releases the id although topics may still have the tenant's events. The id's next owner can read them.
             * @default false
             */
            force?: boolean;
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
            /** @description Count the schema faults of stored events, also of Kafka producers' records. Off in a new topic. */
            checkSchemas?: boolean;
            /** @description Reject events that do not match their schema. A Kafka producer's record becomes a dead letter instead. Includes `checkSchemas`. */
            enforceSchemas?: boolean;
            /** @description Reject events whose type has no schema. Includes `enforceSchemas`. */
            requireSchemas?: boolean;
            /** @description Reject events without a tenant, and subscriptions and batch jobs that have neither `tenant` nor `allTenants`. Off in a new topic. */
            requireTenant?: boolean;
            /** @description Let tenants' keys without `topics` use this topic, within their scopes. Off in a new topic. */
            openToTenants?: boolean;
            /** @description Send this topic's events to the endpoints that their tenant has added in the portal, and list its event types there. Off in a new topic. */
            portal?: boolean;
            /** @description Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null. */
            customerTransform?: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
            } | null;
            /**
             * @description `registry`: decode Avro, Protobuf and JSON Schema to JSON, with the registry of `SCHEMA_REGISTRY_URL`. `registry-values`: the same, but binary keys stay as they are. `none` in a new topic.
             * @enum {string}
             */
            decode?: "none" | "registry" | "registry-values";
            /**
             * @description `check`: use the records' `ce_` headers, warn if they look copied from other events, and withhold a record from tenants if its key is not its `ce_partitionkey`. `trust`: use them as they are. `ignore`: for a stream processor's results; id and key come from the record, events have no tenant, and Millrace refuses to publish here. `check` in a new topic.
             * @enum {string}
             */
            cloudEventsHeaders?: "check" | "trust" | "ignore";
            /** @description The header or the field that holds the tenant of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
            tenantFrom?: {
                /** @description Its exact name. */
                header?: string;
                /** @description A path into the JSON value, with dots. */
                field?: string;
            } | null;
            /** @description The header or the field that holds the type of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
            typeFrom?: {
                /** @description Its exact name. */
                header?: string;
                /** @description A path into the JSON value, with dots. */
                field?: string;
            } | null;
            /**
             * @description Maximum size of an event's key, headers and data together.
             * @default 1000000
             */
            maxEventBytes?: number;
            /**
             * @description For this long, an event with the same tenant, source and id is stored once; 0: off. Publishing then needs Postgres.
             * @default 0
             */
            deduplicationSeconds?: number;
            /** @description Allows a change that breaks a queue or a schedule which publishes to the topic, or hides all data from customers. */
            force?: boolean;
            /** @description Allows more partitions, which breaks the order by key between old and new events, so a debounced key can end with its older event. */
            allowReorder?: boolean;
        };
        SchemaBody: {
            /** @description JSON Schema, draft 2020-12 or draft-07. Each $ref must point into the same schema. */
            schema?: {
                [key: string]: unknown;
            } | boolean;
            /**
             * @description How new versions must be compatible with the previous version. NONE in a new type.
             * @enum {string}
             */
            compatibility?: "NONE" | "BACKWARD" | "BACKWARD_LENIENT" | "FORWARD" | "FULL";
            /** @description Plain text for people. */
            description?: string;
            /** @description Payloads, of at most 128 KiB together. Each must match the schema. */
            examples?: unknown[];
            /** @description Tells people not to choose the type. Events still flow. */
            deprecated?: boolean;
        };
        RescheduleBody: {
            /**
             * Format: date-time
             * @description At most ten years ahead. A time in the past means now, but a change refuses one that is over five minutes old.
             */
            publishAt?: string;
            /** @description From now. */
            delaySeconds?: number;
        };
        ScheduleBody: {
            /** @description Minute, hour, day of month, month and day of week. Seconds may stand first. Empty with `everySeconds`. */
            cron?: string;
            /** @description Instead of `cron`: a run at each multiple of so many seconds since 1970. */
            everySeconds?: number | null;
            topic: string;
            /** @description A CloudEvent in JSON format, without `id` and `time`: each run has its own. Default `type`: the topic. Default `source`: /schedules/{id}. It may have the options of a job, such as `maxAttempts` and `uniqueKey`. */
            event: {
                [key: string]: unknown;
            };
            /**
             * @description An IANA name, such as Europe/Berlin.
             * @default UTC
             */
            timezone?: string | null;
            /**
             * @description Which runs Millrace publishes after a downtime: none, the latest one, or all.
             * @default latest
             * @enum {string|null}
             */
            missed?: "skip" | "latest" | "all" | null;
        };
        HmacBody: {
            /** @description The header with the signature. */
            header: string;
            /** @description The text before each signature, such as `sha256=`. */
            prefix?: string;
            /**
             * @description Default: `sha256`.
             * @enum {string}
             */
            algorithm?: "sha1" | "sha256" | "sha512";
            /**
             * @description Of the signature. Default: `hex`.
             * @enum {string}
             */
            encoding?: "hex" | "base64";
            /**
             * @description Default: `text`.
             * @enum {string}
             */
            secretEncoding?: "text" | "hex" | "base64";
            /** @description A template with `{body}`, and maybe `{time}`, `{id}` and `{url}`. Default: `{body}`. */
            signedText?: string;
            /** @description The time of signing: `header:NAME` or `body:PATH`, or `signature:PREFIX`. */
            timeFrom?: string;
        };
        CreateSourceBody: {
            /** @enum {string} */
            provider: "stripe" | "github" | "shopify" | "slack" | "twilio" | "paddle" | "meta" | "zoom" | "bitbucket" | "jira" | "trello" | "gitlab" | "linear" | "square" | "razorpay" | "hubspot" | "sendgrid" | "discord" | "line" | "standard" | "hmac" | "token";
            /** @description The URL that the provider calls. Required if the provider signs it, as Twilio does. */
            publicUrl?: string;
            /** @description How far a signed time may be from now. Default: 300 for most providers. */
            toleranceSeconds?: number;
            /** @description Headers to keep as extension attributes, beside the provider's usual ones. */
            keepHeaders?: string[];
            /** @description For `hmac` and `token`, the event's id: `header:NAME` or `body:PATH`. */
            idFrom?: string;
            /** @description The event's type, if not the provider's: `header:NAME` or `body:PATH`. */
            typeFrom?: string;
            /** @description The event's partition key: `header:NAME` or `body:PATH`. */
            keyFrom?: string;
            /** @description For `token`, its header. Default: `Authorization`, or the parameter `token`. */
            tokenHeader?: string;
            /** @description Required for `meta`: the word with which it tests the URL. It is no secret. */
            verifyToken?: string;
            /**
             * @description The largest body. The topic's `maxEventBytes` holds too.
             * @default 960000
             */
            maxBodyBytes?: number | null;
            /**
             * @description The time in which a body must arrive.
             * @default 10
             */
            timeoutSeconds?: number | null;
            /**
             * @description Verified requests, in all processes together. Forged ones do not count.
             * @default 1000
             */
            maxRequestsPerSecond?: number | null;
            /** @description A name for people. */
            name?: string | null;
            /** @description The topic that gets the events. */
            topic: string;
            /** @description The owner of the source and its events. Default: the key's. */
            tenant?: string | null;
            /** @description A request is valid with any of them. Omit the field to keep the present ones. A new source needs it: send `[]` if the provider tells the secret later. */
            secrets?: string[];
            /** @description How the sender signs. Required for the provider `hmac`. */
            hmac?: components["schemas"]["HmacBody"] | null;
            /** @description Default: generated. A tenant's key cannot choose it. */
            id?: string;
        };
        SourceBody: {
            /** @enum {string} */
            provider: "stripe" | "github" | "shopify" | "slack" | "twilio" | "paddle" | "meta" | "zoom" | "bitbucket" | "jira" | "trello" | "gitlab" | "linear" | "square" | "razorpay" | "hubspot" | "sendgrid" | "discord" | "line" | "standard" | "hmac" | "token";
            /** @description The URL that the provider calls. Required if the provider signs it, as Twilio does. */
            publicUrl?: string;
            /** @description How far a signed time may be from now. Default: 300 for most providers. */
            toleranceSeconds?: number;
            /** @description Headers to keep as extension attributes, beside the provider's usual ones. */
            keepHeaders?: string[];
            /** @description For `hmac` and `token`, the event's id: `header:NAME` or `body:PATH`. */
            idFrom?: string;
            /** @description The event's type, if not the provider's: `header:NAME` or `body:PATH`. */
            typeFrom?: string;
            /** @description The event's partition key: `header:NAME` or `body:PATH`. */
            keyFrom?: string;
            /** @description For `token`, its header. Default: `Authorization`, or the parameter `token`. */
            tokenHeader?: string;
            /** @description Required for `meta`: the word with which it tests the URL. It is no secret. */
            verifyToken?: string;
            /**
             * @description The largest body. The topic's `maxEventBytes` holds too.
             * @default 960000
             */
            maxBodyBytes?: number | null;
            /**
             * @description The time in which a body must arrive.
             * @default 10
             */
            timeoutSeconds?: number | null;
            /**
             * @description Verified requests, in all processes together. Forged ones do not count.
             * @default 1000
             */
            maxRequestsPerSecond?: number | null;
            /** @description A name for people. */
            name?: string | null;
            /** @description The topic that gets the events. */
            topic: string;
            /** @description The owner of the source and its events. Default: the key's. */
            tenant?: string | null;
            /** @description A request is valid with any of them. Omit the field to keep the present ones. A new source needs it: send `[]` if the provider tells the secret later. */
            secrets?: string[];
            /** @description How the sender signs. Required for the provider `hmac`. */
            hmac?: components["schemas"]["HmacBody"] | null;
        };
        GroupLimitBody: {
            /**
             * @description Deliveries that run at the same time. Null: no limit.
             * @default null
             */
            concurrency?: number | null;
            /**
             * @description Deliveries that start per second, retries included. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
        };
        DebounceBody: {
            /** @description How long a key must be quiet. Required, except in a patch. */
            seconds?: number | null;
            /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
            maxSeconds?: number | null;
        };
        QueueRetryBody: {
            /**
             * @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch.
             * @default 10
             */
            maxAttempts?: number | null;
            /**
             * @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random.
             * @default [
             *       1,
             *       5,
             *       15,
             *       30,
             *       60,
             *       120,
             *       300
             *     ]
             */
            backoffSeconds?: number[] | null;
            /**
             * @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number.
             * @default 3
             */
            maxLostLeases?: number | null;
        };
        QueueBody: {
            /**
             * @description How long a worker has a message, unless it asks for another time.
             * @default 30
             */
            leaseSeconds?: number | null;
            /**
             * @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it.
             * @default 0
             */
            delaySeconds?: number | null;
            /**
             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
             * @default none
             * @enum {string|null}
             */
            ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
            /**
             * @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`.
             * @default false
             */
            priorities?: boolean | null;
            /**
             * @description Jobs that all workers together may run at a time.
             * @default 20000
             */
            concurrency?: number | null;
            /**
             * @description Messages that workers receive per second. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
            /**
             * @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000.
             * @default null
             */
            breakerThreshold?: number | null;
            /**
             * @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue.
             * @default null
             */
            deadLetterTopic?: string | null;
            /**
             * @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there.
             * @default null
             */
            outcomeTopic?: string | null;
            /**
             * @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages.
             * @default false
             */
            shareOutcomes?: boolean | null;
            /**
             * @description How long the result of an acknowledged message is kept. Null: results are not kept.
             * @default null
             */
            resultSeconds?: number | null;
            /**
             * @description The largest result that is kept, in bytes of JSON.
             * @default 65536
             */
            maxResultBytes?: number | null;
            /**
             * @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`.
             * @default null
             */
            enforceSchemas?: boolean | null;
            /**
             * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
             * @default event
             * @enum {string|null}
             */
            payload?: "event" | "record" | null;
            /**
             * @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change.
             * @default null
             */
            consumerGroup?: string | null;
            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
            perTenant?: components["schemas"]["GroupLimitBody"] | null;
            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
            perKey?: components["schemas"]["GroupLimitBody"] | null;
            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
            debounce?: components["schemas"]["DebounceBody"] | null;
            retry?: components["schemas"]["QueueRetryBody"] | null;
        };
        RetryBody: {
            /**
             * @description After this many failed attempts, a delivery is dead. 1: no retry.
             * @default 10
             */
            maxAttempts?: number;
            /**
             * @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause.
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
            backoffSeconds?: number[] | null;
            /**
             * @description Share of a pause that is added at random.
             * @default 0.1
             */
            jitter?: number | null;
        };
        WebhookBatchBody: {
            /**
             * @description Events in one request.
             * @default 100
             */
            maxEvents?: number | null;
            /**
             * @description Bytes of the body. A larger event is sent alone.
             * @default 1048576
             */
            maxBytes?: number | null;
            /**
             * @description How long the first event waits for others.
             * @default 1
             */
            maxSeconds?: number | null;
        };
        WebhookOAuth2Body: {
            /**
             * Format: uri
             * @description The token endpoint.
             */
            tokenUrl?: string | null;
            clientId?: string | null;
            /**
             * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
             * @default basic
             * @enum {string|null}
             */
            authentication?: "basic" | "body" | null;
            /** @description Scopes, separated by spaces. */
            scope?: string | null;
            /** @description Further parameters of the token request, such as `audience`. */
            parameters?: {
                [key: string]: string;
            } | null;
            /**
             * @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705).
             * @default false
             */
            useClientCertificate?: boolean | null;
            /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
            clientSecret?: string | null;
        };
        WebhookClientCertificateBody: {
            /** @description PEM: the certificate, followed by its intermediate certificates. */
            certificate?: string | null;
            /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
            ca?: string | null;
            /** @description Read from the certificate. A request may repeat it, without effect. */
            subject?: string | null;
            /**
             * Format: date-time
             * @description Read from the certificate. A request may repeat it, without effect.
             */
            expiresAt?: string | null;
            /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
            key?: string | null;
        };
        WebhookBody: {
            /**
             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
             * @default none
             * @enum {string|null}
             */
            ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
            /**
             * @description The maximum number of concurrent requests. Null: Millrace finds the limit.
             * @default null
             */
            concurrency?: number | null;
            /**
             * @description The maximum number of requests per second, retries included. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
            /** @default 15 */
            timeoutSeconds?: number | null;
            /**
             * @default standard
             * @enum {string|null}
             */
            payload?: "standard" | "cloudevents-binary" | "cloudevents-structured" | null;
            /**
             * @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's.
             * @default null
             */
            traceHeaders?: boolean | null;
            /**
             * @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL.
             * @default false
             */
            showInPortal?: boolean | null;
            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
            perTenant?: components["schemas"]["GroupLimitBody"] | null;
            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
            perKey?: components["schemas"]["GroupLimitBody"] | null;
            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
            debounce?: components["schemas"]["DebounceBody"] | null;
            retry?: components["schemas"]["RetryBody"] | null;
            /** @description Sends many events in one request, whatever `payload` says. Null: one by one. */
            batch?: components["schemas"]["WebhookBatchBody"] | null;
            /** @description Extra request headers, stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
            headers?: {
                [key: string]: string;
            } | null;
            /** @description Gets a bearer token for the requests. Null: none. */
            oauth2?: components["schemas"]["WebhookOAuth2Body"] | null;
            /** @description For mutual TLS. Null: none. */
            clientCertificate?: components["schemas"]["WebhookClientCertificateBody"] | null;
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
            /** @description Null: Amazon's endpoint of the region. */
            endpoint?: string | null;
            /** @default us-east-1 */
            region?: string | null;
            /** @description Whether the bucket is part of the path instead of the host name. Default: true with an `endpoint`, or if the bucket has `.` or `_` in its name. */
            pathStyle?: boolean | null;
            /** @description Signs with the AWS role of Millrace's machine, instead of an access key. Only an admin key may set it, or change where it writes. */
            machineRole?: boolean | null;
            /** @description Required without `machineRole`, except in an update that keeps the URL and the endpoint. */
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
            url?: string | null;
            /**
             * @default parquet
             * @enum {string|null}
             */
            format?: "ndjson" | "parquet" | null;
            /**
             * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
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
            /** @description For people. Several subscriptions can have the same name. */
            name?: string | null;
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
            /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
            allTenants?: boolean | null;
            /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
            raw?: boolean | null;
            /** @description Shapes the payload of each event that the subscription delivers. */
            transform?: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
                /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                body?: {
                    [key: string]: unknown;
                } | null;
            } | null;
            /** @description A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never. */
            deadLetterRetentionSeconds?: number | null;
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
            } | {
                group: string;
                /**
                 * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                 * @enum {string}
                 */
                otherwise?: "earliest" | "latest";
            } | "resume";
            /** @description Required without `topics`. */
            topic?: string;
            /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
            topics?: string[] | "portal";
            /** @enum {string} */
            kind: "stream" | "queue" | "webhook" | "batch";
            /** @description For kind `queue`. */
            queue?: components["schemas"]["QueueBody"] | null;
            /** @description For kind `webhook`. */
            webhook?: components["schemas"]["WebhookBody"] | null;
            /** @description For kind `batch`. */
            batch?: components["schemas"]["BatchBody"] | null;
            /** @description Default: generated. A tenant's key cannot choose it. */
            id?: string;
        };
        WebhookPatchBody: {
            /**
             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
             * @default none
             * @enum {string|null}
             */
            ordering?: "none" | "key" | "partition" | "key-or-partition" | null;
            /**
             * @description The maximum number of concurrent requests. Null: Millrace finds the limit.
             * @default null
             */
            concurrency?: number | null;
            /**
             * @description The maximum number of requests per second, retries included. Null: no limit.
             * @default null
             */
            maxPerSecond?: number | null;
            /** @default 15 */
            timeoutSeconds?: number | null;
            /**
             * @default standard
             * @enum {string|null}
             */
            payload?: "standard" | "cloudevents-binary" | "cloudevents-structured" | null;
            /**
             * @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's.
             * @default null
             */
            traceHeaders?: boolean | null;
            /**
             * @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL.
             * @default false
             */
            showInPortal?: boolean | null;
            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
            perTenant?: components["schemas"]["GroupLimitBody"] | null;
            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
            perKey?: components["schemas"]["GroupLimitBody"] | null;
            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
            debounce?: components["schemas"]["DebounceBody"] | null;
            retry?: components["schemas"]["RetryBody"] | null;
            /** @description Sends many events in one request, whatever `payload` says. Null: one by one. */
            batch?: components["schemas"]["WebhookBatchBody"] | null;
            /** @description Extra request headers, stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
            headers?: {
                [key: string]: string;
            } | null;
            /** @description Gets a bearer token for the requests. Null: none. */
            oauth2?: components["schemas"]["WebhookOAuth2Body"] | null;
            /** @description For mutual TLS. Null: none. */
            clientCertificate?: components["schemas"]["WebhookClientCertificateBody"] | null;
            /**
             * @description Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.
             * @example whsec_…
             */
            secret?: string;
            /** Format: uri */
            url?: string;
        };
        PatchSubscriptionBody: {
            /** @description For people. Several subscriptions can have the same name. */
            name?: string | null;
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
            /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
            allTenants?: boolean | null;
            /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
            raw?: boolean | null;
            /** @description Shapes the payload of each event that the subscription delivers. */
            transform?: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
                /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                body?: {
                    [key: string]: unknown;
                } | null;
            } | null;
            /** @description A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never. */
            deadLetterRetentionSeconds?: number | null;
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
            } | {
                group: string;
                /**
                 * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                 * @enum {string}
                 */
                otherwise?: "earliest" | "latest";
            } | "resume";
            /** @description Immutable. */
            id?: string;
            /** @description Immutable. */
            topic?: string;
            /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
            topics?: string[] | "portal";
            /**
             * @description Immutable.
             * @enum {string}
             */
            kind?: "stream" | "queue" | "webhook" | "batch";
            /** @description Merged into the present settings. */
            queue?: components["schemas"]["QueueBody"] | null;
            /** @description Merged into the present settings. */
            webhook?: components["schemas"]["WebhookPatchBody"] | null;
            /** @description Merged into the present settings. */
            batch?: components["schemas"]["BatchBody"] | null;
        };
        PutSubscriptionBody: {
            /** @description For people. Several subscriptions can have the same name. */
            name?: string | null;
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
            /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
            allTenants?: boolean | null;
            /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
            raw?: boolean | null;
            /** @description Shapes the payload of each event that the subscription delivers. */
            transform?: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
                /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                body?: {
                    [key: string]: unknown;
                } | null;
            } | null;
            /** @description A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never. */
            deadLetterRetentionSeconds?: number | null;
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
            } | {
                group: string;
                /**
                 * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                 * @enum {string}
                 */
                otherwise?: "earliest" | "latest";
            } | "resume";
            /** @description Required without `topics`. */
            topic?: string;
            /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
            topics?: string[] | "portal";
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
        SeekBody: {
            /** @description Change nothing. Return what would happen, and a `confirmation`. */
            dryRun?: boolean | null;
            /** @description Carries out a dry run. Send it without other fields. */
            confirmation?: string;
            /** @description Where to continue; required without `confirmation`. Partitions without an offset stay where they are. */
            to?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /** @description Required for a webhook with several topics. */
            topic?: string;
        };
        CreateEndpointBody: {
            /** @description For people. */
            name?: string | null;
            /** @description Types, or patterns such as `order.*`. Null: all types, also future ones. */
            eventTypes?: string[] | null;
            url: string;
        };
        PatchEndpointBody: {
            /** @description For people. */
            name?: string | null;
            /** @description Types, or patterns such as `order.*`. Null: all types, also future ones. */
            eventTypes?: string[] | null;
            url?: string;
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
        RetrySinceBody: {
            /** Format: date-time */
            since: string;
        };
        DeleteLettersBody: {
            /** @description Change nothing. Return what would happen, and a `confirmation`. */
            dryRun?: boolean | null;
            /** @description Carries out a dry run. Send it without other fields. */
            confirmation?: string;
            /** @description See `offset`. */
            partition?: number;
            /** @description With `partition`, it chooses among the duplicates of one id. */
            offset?: number;
            /** @description Only those with these message ids. */
            ids?: string[];
            /** @description Only those of the failure group with this id. */
            group?: string;
            /** @description Deletes all dead letters. */
            all?: boolean;
        };
        RetryChoiceBody: {
            /** @description Change nothing. Return what would happen, and a `confirmation`. */
            dryRun?: boolean | null;
            /** @description Carries out a dry run. Send it without other fields. */
            confirmation?: string;
            /** @description See `offset`. */
            partition?: number;
            /** @description With `partition`, it chooses among the duplicates of one id. */
            offset?: number;
            /** @description Message ids, or the publisher's own ids. */
            ids?: string[];
            /** @description The source of own ids. Default: `/topics/{topic}`. */
            source?: string;
            /** @description The tenant of own ids. Default: the subscription's. */
            tenant?: string;
            /**
             * @description Required without `ids`. `filter` and `dryRun` need `dead`.
             * @enum {string}
             */
            state?: "retrying" | "dead";
            /** @description Only those of the failure group with this id. */
            group?: string;
            /** @description Only dead letters whose events pass this filter expression. */
            filter?: {
                [key: string]: unknown;
            };
        };
        ChosenEventBody: {
            /** @description Required for a webhook with several topics. */
            topic?: string;
            partition: number;
            offset: number;
        };
        ResendBody: {
            /** @description Message ids, or the publisher's own ids. */
            ids?: string[];
            /** @description The source of own ids. Default: `/topics/{topic}`. */
            source?: string;
            /** @description The tenant of own ids. Default: the subscription's. */
            tenant?: string;
            /** @description Instead of `ids`: any events of the topic, also those that the filter rejects. */
            events?: components["schemas"]["ChosenEventBody"][];
        };
        ResendRangeBody: {
            /** @description Change nothing. Return what would happen, and a `confirmation`. */
            dryRun?: boolean | null;
            /** @description Carries out a dry run. Send it without other fields. */
            confirmation?: string;
            /** @description Inclusive. With offsets, the range has only the partitions that they name. */
            from?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /** @description Exclusive. */
            to?: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            };
            /** @description Required for a webhook with several topics. */
            topic?: string;
        };
        TestBody: {
            /** @description A CloudEvent in JSON format; `specversion`, `id`, `source`, `type` and `time` are optional. Default: an event of type `millrace.test`. */
            event?: {
                [key: string]: unknown;
            };
        };
        CommitBody: {
            /** @description The cursor of an event. */
            cursor: string;
        };
        ReadTokenBody: {
            /** @default 300 */
            expiresInSeconds?: number;
        };
        TryFilterBody: {
            /** @description A CloudEvents filter expression. Default: all events. */
            filter?: {
                [key: string]: unknown;
            } | null;
            /** @description Shapes the payload of each event that the subscription delivers. */
            transform?: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
                /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                body?: {
                    [key: string]: unknown;
                } | null;
            } | null;
            /** @description Only this tenant's events. A tenant's key sets its own. */
            tenant?: string | null;
            /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
            raw?: boolean | null;
            /** @default 50 */
            limit?: number;
        };
        WaitsBody: {
            waits: {
                /** @description Choose a new random one for each wait, and keep it when you ask again. */
                id: string;
                partition?: number;
                offset?: number;
                /** @description With it, the scope `publish` is enough. Without a position, it names a scheduled event. */
                messageId?: string;
            }[];
            /** @description Their ids. Default: all that match the event. */
            subscriptions?: string[];
            /** @description With 0, the response also lists unfinished events. Ask again for any that it omits. */
            waitSeconds: number;
        };
        RedriveInput: {
            /** @description If omitted: all waiting ones. */
            ids?: string[];
        };
        ReceiveBody: {
            /**
             * @description The most messages to lease. With 0 and no `prefetch`, the request only waits until one is ready, for `waitSeconds` but at least 1 s.
             * @default 1
             */
            max?: number;
            /**
             * @description Further messages that will wait in the worker. Millrace adds them only where that is safe, up to 1,000 with `max`. Start them soon, or release them.
             * @default 0
             */
            prefetch?: number;
            /**
             * @description For an ordered queue: further messages that wait behind the leased ones, and that the worker will handle in their order. They have `follows`. Start them soon, or release them.
             * @default 0
             */
            followers?: number;
            /**
             * @description How long to wait for the first message.
             * @default 1
             */
            waitSeconds?: number;
            /** @description How long the worker has the messages. With 0, the delivery counts and they are ready again at once. Default: the queue's setting. */
            leaseSeconds?: number;
            /** @description Receipts to acknowledge first. With any, the request waits for messages only with `waitAfterAck`. After an error, send them again. */
            ack?: string[];
            /** @description The handlers' values: an entry for each receipt in `ack`, which may be empty. */
            results?: {
                /** @description Like `result`. */
                value?: unknown;
                /** @description Why the worker cannot send the value. */
                error?: string;
            }[];
            /** @description Failed messages, which return after their backoff. They are saved with `ack`. */
            nack?: {
                receipt: string;
                /** @description For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it. */
                reason?: string;
                /** @description For `nack` and `reject`: the error's stack trace. Attempts and dead letters show its first 4000 characters to the operator. */
                stack?: string;
            }[];
            /** @description Wait for messages also with `ack` or `nack`. They count at once, but their results come with the response. */
            waitAfterAck?: boolean;
            /** @description The worker's name. Attempts and dead letters show it to the operator. */
            worker?: string;
            /** @description Only for a queue with `consumerGroup`, which requires it: the member's partitions, each with the `epoch` from its last heartbeat. */
            partitions?: {
                [key: string]: number;
            };
            /** @description With `partitions`, for a member with one handler: while none of a partition's messages has failed, it gets them by offset. All but the first then have `follows`, whatever their keys. */
            inOrder?: boolean | null;
            /** @description For a worker that handles the messages together, and acknowledges them without `results`. Followers then fill the response up to `max`, in place of `prefetch` and `followers`. */
            asBatch?: boolean | null;
        };
        AckBody: {
            receipts: string[];
            /** @description For `ack` with one receipt: JSON of up to the queue's `maxResultBytes`, which it keeps for `resultSeconds`. */
            result?: unknown;
            /** @description For `ack`, instead of `result`: an entry for each receipt, which may be empty. */
            results?: {
                /** @description Like `result`. */
                value?: unknown;
                /** @description Why the worker cannot send the value. */
                error?: string;
            }[];
            /** @description How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`. */
            progress?: unknown;
        };
        NackBody: {
            receipts: string[];
            /** @description How long the messages wait, within 7 days and their retention. For `nack`, the default is their backoff. For `release`, it is a snooze, and a longer one makes dead letters. */
            delaySeconds?: number;
            /** @description For `nack`: the failure uses up no attempt until a message that started after the first such `nack` has succeeded. It changes nothing for a message that has used an attempt, or was a dead letter. */
            mayBeOutage?: boolean;
            /** @description For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it. */
            reason?: string;
            /** @description For `nack` and `reject`: the error's stack trace. Attempts and dead letters show its first 4000 characters to the operator. */
            stack?: string;
            /** @description How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`. */
            progress?: unknown;
            /** @description Instead of `reason`: one for each receipt. */
            reasons?: string[];
            /** @description Instead of `stack`: one for each receipt, which may be empty. */
            stacks?: string[];
        };
        ReceiptsBody: {
            receipts: string[];
            /** @description How long the messages wait, within 7 days and their retention. For `nack`, the default is their backoff. For `release`, it is a snooze, and a longer one makes dead letters. */
            delaySeconds?: number;
            /** @description How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`. */
            progress?: unknown;
            /** @description For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it. */
            reason?: string;
            /** @description For `release`: the worker has no handler for the messages. They return after a pause. If their first such release is this long ago, they become dead letters with `reason`. */
            unhandledSeconds?: number;
        };
        ExtendBody: {
            receipts: string[];
            /** @description For `extend`: how long the leases last from now on. Default: the queue's setting. */
            leaseSeconds?: number;
            /** @description How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`. */
            progress?: unknown;
            /** @description For `extend`: the worker is stopping. If these leases run out, the messages return at once, and lose neither a lease nor an attempt. */
            stopping?: boolean;
        };
        RejectBody: {
            receipts: string[];
            /** @description For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it. */
            reason?: string;
            /** @description For `nack` and `reject`: the error's stack trace. Attempts and dead letters show its first 4000 characters to the operator. */
            stack?: string;
            /** @description How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`. */
            progress?: unknown;
            /** @description Instead of `reason`: one for each receipt. */
            reasons?: string[];
            /** @description Instead of `stack`: one for each receipt, which may be empty. */
            stacks?: string[];
        };
        HeartbeatBody: {
            /** @description The partitions that the group has given the member. */
            partitions: {
                partition: number;
                /** @description The partition's `epoch`, once the member has committed it. Leave it out while the member reads the partition from Kafka, and when it gives it up. */
                epoch?: number;
                move?: {
                    /** @description The move is ignored unless this is still the epoch. */
                    epoch: number;
                    /** @description Everything before it is finished. It must not lie before `startOffset`. */
                    offset: number;
                    /** @description Finished messages from this offset on run again. */
                    until?: number;
                    handled?: {
                        /** @description The members have read Kafka from here on. */
                        from: number;
                        /** @description All messages before it are finished, except for `except`. */
                        until: number;
                        except: number[];
                    };
                };
                /** @description Without `epoch`: the member takes no jobs now, but would follow a seek or a purge. */
                follows?: boolean;
                handled?: {
                    /** @description The epoch in which the members have left the queue to read Kafka. */
                    epoch: number;
                    topicId: string;
                    /** @description All messages before it are finished, except for `except`. */
                    until: number;
                    except: number[];
                };
                counts?: {
                    /** @description Records from Kafka that have succeeded since the last response. */
                    succeeded: number;
                    /** @description Their failed attempts. */
                    failed: number;
                    /** @description When the last of them began. */
                    succeededMsAgo: number;
                };
            }[];
            /** @description The member's Kafka. Millrace refuses another one. */
            clusterId?: string;
        };
        RejectJobBody: {
            /** @description The dead letter's error. Default: the job keeps its last one. */
            reason?: string;
        };
        PurgeJobsBody: {
            states: ("waiting" | "delayed" | "retrying")[];
            /** @description Only jobs of this type. */
            type?: string;
            /** @description True: it only counts the jobs. */
            dryRun?: boolean;
            /** @description `nextCursor` of the previous step. */
            cursor?: string;
        };
        JobWaitsBody: {
            waits: {
                /** @description Choose a new random one for each wait, and keep it when you ask again. */
                id: string;
                /** @description The job's message id, or its publisher's id. */
                jobId: string;
                /** @description As when you show a job. */
                source?: string;
                /** @description As when you show a job. */
                tenant?: string;
                /** @description True: the answer leaves the value out. */
                withoutResult?: boolean;
                partition?: number;
                /** @description From publishing, with `partition`. With them and the message id, the answer is quickest. */
                offset?: number;
            }[];
            /** @description With 0, the response also lists unfinished jobs. Ask again for any that it omits. */
            waitSeconds: number;
        };
        CreateJobBody: {
            topic: string;
            /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
            allTenants?: boolean | null;
            /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
            raw?: boolean | null;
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
            /** @description Makes the request safe to repeat. Default: generated. A tenant's key cannot choose it. */
            id?: string;
            /** @description For people. With a tenant's key, it makes the request safe to repeat. */
            name?: string | null;
            /** @description Only its events. */
            tenant?: string | null;
            /** @description Makes the job an export, which Millrace does without workers. */
            files?: components["schemas"]["FilesBody"] | null;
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
        LeaseBody: {
            /** @description As `claim` returned it. */
            lease: string;
        };
        FailSliceBody: {
            /** @description As `claim` returned it. */
            lease: string;
            /** @description The reason, for the list of slices. */
            error?: string;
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
        SessionView: {
            /** @description `admin` for the installation's admin key. */
            keyId: string;
            /** @description The name of a person who has signed in. */
            person?: string;
            /**
             * @description Of that person.
             * @enum {string}
             */
            role?: "viewer" | "support" | "developer" | "admin";
            /** @description `admin` includes all others. */
            scopes: ("publish" | "read" | "inspect" | "browse" | "operate" | "consume" | "manage" | "admin")[];
            tenant: string | null;
            /** @description Topics that the key may read, change and subscribe to; null: all. */
            topics: string[] | null;
            /** @description Subscriptions that the key may use; null: all. */
            subscriptions: string[] | null;
            /** Format: date-time */
            expiresAt: string;
        };
        EncryptionView: {
            /**
             * @description The old key may go at `retired`.
             * @enum {string}
             */
            stage: "idle" | "distributing" | "accepted" | "switching" | "reencrypting" | "waiting" | "retired";
            /** @description What to do next, for people. */
            message: string;
            /** @description The key that the responding process writes with. */
            key: string;
            /** @description Other keys that every process still needs. */
            formerKeys: string[];
            /**
             * Format: date-time
             * @description When the receipts, read tokens and sessions of the former keys have expired.
             */
            signaturesEndAt: string | null;
            processes: {
                host: string;
                pid: number;
                modules: string[];
                /** @description It writes with the first, and accepts all. */
                keys: string[];
            }[];
            /** @description Empty unless there are former keys, and no process writes with one. */
            modules: {
                module: string;
                /** @description Items that need a former key. null: it does not run. */
                remaining: number | null;
                /** @description Items of an abandoned key. They stay as they are. */
                unreadable: number | null;
            }[];
        };
        CreatedKeyView: {
            /** Format: uuid */
            uid: string;
            /** @example shop */
            id: string;
            scopes: ("publish" | "read" | "inspect" | "browse" | "operate" | "consume" | "manage" | "admin")[];
            /** @description null: all. With `subscriptions`, null allows no reading of topics. */
            topics: string[] | null;
            /** @description null: all. */
            subscriptions: string[] | null;
            /** @description Where it may publish besides `topics`. If both are null: everywhere. */
            publishTopics: string[] | null;
            tenant: string | null;
            /** @description Whether the key has credentials for SQS clients. */
            sqs: boolean;
            /**
             * @description `expiring`: in its last seven days, or the last quarter of a life under four weeks. `suspended`: it may only publish until a restore is confirmed.
             * @enum {string}
             */
            status: "active" | "expiring" | "expired" | "suspended";
            /** Format: date-time */
            createdAt: string;
            /** @description A person's name or a key's id. null: created by 0.2.0 or older. */
            createdBy: string | null;
            /**
             * Format: date-time
             * @description null: never.
             */
            expiresAt: string | null;
            /**
             * Format: date-time
             * @description Up to a minute before the true time. null: no use is known.
             */
            lastUsedAt: string | null;
            /**
             * @description Store it: it is not shown again.
             * @example mr_…
             */
            key: string;
            /** @description With `sqs`: the key's id, for `AWS_ACCESS_KEY_ID`. */
            accessKeyId?: string;
            /** @description With `sqs`: for `AWS_SECRET_ACCESS_KEY`. It is not shown again. */
            secretAccessKey?: string;
        };
        KeyView: {
            /** Format: uuid */
            uid: string;
            /** @example shop */
            id: string;
            scopes: ("publish" | "read" | "inspect" | "browse" | "operate" | "consume" | "manage" | "admin")[];
            /** @description null: all. With `subscriptions`, null allows no reading of topics. */
            topics: string[] | null;
            /** @description null: all. */
            subscriptions: string[] | null;
            /** @description Where it may publish besides `topics`. If both are null: everywhere. */
            publishTopics: string[] | null;
            tenant: string | null;
            /** @description Whether the key has credentials for SQS clients. */
            sqs: boolean;
            /**
             * @description `expiring`: in its last seven days, or the last quarter of a life under four weeks. `suspended`: it may only publish until a restore is confirmed.
             * @enum {string}
             */
            status: "active" | "expiring" | "expired" | "suspended";
            /** Format: date-time */
            createdAt: string;
            /** @description A person's name or a key's id. null: created by 0.2.0 or older. */
            createdBy: string | null;
            /**
             * Format: date-time
             * @description null: never.
             */
            expiresAt: string | null;
            /**
             * Format: date-time
             * @description Up to a minute before the true time. null: no use is known.
             */
            lastUsedAt: string | null;
        };
        KeyPageView: {
            data: components["schemas"]["KeyView"][];
            nextCursor: string | null;
        };
        PersonView: {
            /** @description The same at each sign-in. The audit log has it as `keyId`. */
            id: string;
            name: string;
            /** @enum {string} */
            role: "viewer" | "support" | "developer" | "admin";
            /** @description null: all. */
            topics: string[] | null;
            /**
             * Format: date-time
             * @description The latest sign-in.
             */
            signedInAt: string;
            /**
             * Format: date-time
             * @description The end of its session.
             */
            expiresAt: string;
            /**
             * Format: date-time
             * @description Up to a minute before the true time.
             */
            lastUsedAt: string | null;
        };
        PersonPageView: {
            data: components["schemas"]["PersonView"][];
            nextCursor: string | null;
        };
        PortalLinkView: {
            /** @description Open it, or put it into an iframe. It works once. */
            url: string;
            /**
             * Format: date-time
             * @description It must be opened before this time.
             */
            expiresAt: string;
        };
        PortalSessionView: {
            /** @description For the header `Authorization: Bearer`. */
            token: string;
            /** Format: date-time */
            expiresAt: string;
            readOnly: boolean;
            tenant: {
                id: string;
                name: string | null;
            };
            branding: {
                name: string | null;
                logoUrl: string | null;
                color: string | null;
            };
        };
        RestoreView: {
            /** @description They may only publish. */
            keys: {
                id: string;
                tenant: string | null;
            }[];
            /** @description Webhooks and batch subscriptions. They hold their backlog. */
            subscriptions: {
                id: string;
                tenant: string | null;
            }[];
        };
        TenantDetailsView: {
            /** Format: uuid */
            uid: string;
            /** @example acme */
            id: string;
            /** @enum {string} */
            status: "active" | "deleting" | "deleted";
            name: string | null;
            /** @description The operator's notes. null for the tenant's own key. */
            metadata: {
                [key: string]: string;
            } | null;
            limits: {
                /** @description The most webhook subscriptions that the tenant can have. null: no limit. */
                endpoints: number | null;
                /** @description How many of the tenant's events all processes together accept. null: no limit. */
                eventsPerSecond: number | null;
            };
            /** Format: date-time */
            createdAt: string;
            /** @description null: unknown. */
            health: {
                /**
                 * @description That of its worst subscription; `healthy` if it has none.
                 * @enum {string}
                 */
                state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
                /** @description Its webhook subscriptions. */
                endpoints: number;
                /** @description Its subscriptions of all kinds, by their health. */
                subscriptions: {
                    healthy: number;
                    behind: number;
                    failing: number;
                    stalled: number;
                    paused: number;
                    disabled: number;
                };
            } | null;
            /** @description Of all its subscriptions. null: unknown. */
            deadLetters: number | null;
            /** @description Since it was registered. null: unknown. */
            activity: {
                /**
                 * Format: date-time
                 * @description When an event of the tenant was last stored.
                 */
                lastPublishedAt: string | null;
                /**
                 * Format: date-time
                 * @description When one of its subscriptions last got an event.
                 */
                lastDeliveredAt: string | null;
            } | null;
            /** @description The modules that did not reply, so that `health` or `activity` is unknown. */
            unavailable: ("subscriptions" | "activity")[];
        };
        TenantDetailsPageView: {
            data: components["schemas"]["TenantDetailsView"][];
            nextCursor: string | null;
        };
        TenantView: {
            /** Format: uuid */
            uid: string;
            /** @example acme */
            id: string;
            /** @enum {string} */
            status: "active" | "deleting" | "deleted";
            name: string | null;
            /** @description The operator's notes. null for the tenant's own key. */
            metadata: {
                [key: string]: string;
            } | null;
            limits: {
                /** @description The most webhook subscriptions that the tenant can have. null: no limit. */
                endpoints: number | null;
                /** @description How many of the tenant's events all processes together accept. null: no limit. */
                eventsPerSecond: number | null;
            };
            /** Format: date-time */
            createdAt: string;
        };
        TenantDeletionView: {
            tenant: string;
            tenantUid: string;
            /** @enum {string} */
            status: "running" | "done";
            /** Format: date-time */
            createdAt: string;
            /** Format: date-time */
            finishedAt: string | null;
            modules: {
                module: string;
                /** @enum {string} */
                status: "running" | "done";
                /** @description Things that it has deleted so far. A crash can make this too low. */
                deleted: number;
                /** @description Why its last try has failed. Millrace tries again. */
                error: string | null;
            }[];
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
            checkSchemas: boolean;
            enforceSchemas: boolean;
            requireSchemas: boolean;
            requireTenant: boolean;
            openToTenants: boolean;
            portal: boolean;
            /** @description Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null. */
            customerTransform: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
            } | null;
            /** @enum {string} */
            decode: "none" | "registry" | "registry-values";
            /** @enum {string} */
            cloudEventsHeaders: "check" | "trust" | "ignore";
            /** @description A warning: this record seems to have another event's headers. A change of `cloudEventsHeaders` clears it. A tenant's key always reads null. */
            copiedHeaders: {
                /**
                 * @description `partitionkey`: it differs from the record's key. `source`: it names another topic.
                 * @enum {string}
                 */
                attribute: "partitionkey" | "source";
                partition: number;
                offset: number;
                /** Format: date-time */
                foundAt: string;
            } | null;
            /** @description The header or the field that holds the tenant of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
            tenantFrom: {
                /** @description Its exact name. */
                header?: string;
                /** @description A path into the JSON value, with dots. */
                field?: string;
            } | null;
            /** @description The header or the field that holds the type of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
            typeFrom: {
                /** @description Its exact name. */
                header?: string;
                /** @description A path into the JSON value, with dots. */
                field?: string;
            } | null;
            maxEventBytes: number;
            /** @description 0: repeated events are stored again. */
            deduplicationSeconds: number;
            /** Format: date-time */
            createdAt: string;
        };
        TopicPageView: {
            data: components["schemas"]["TopicView"][];
            nextCursor: string | null;
        };
        SchemaSummaryView: {
            /** Format: uuid */
            uid: string;
            /**
             * @description `*`: all types without their own schema.
             * @example order.created
             */
            type: string;
            /** @description 0: the type has no schema. */
            newestVersion: number;
            /** @enum {string} */
            compatibility: "NONE" | "BACKWARD" | "BACKWARD_LENIENT" | "FORWARD" | "FULL";
            description: string;
            deprecated: boolean;
            exampleCount: number;
        };
        SchemaSummaryPageView: {
            data: components["schemas"]["SchemaSummaryView"][];
            nextCursor: string | null;
        };
        SchemaView: {
            /** Format: uuid */
            uid: string;
            /**
             * @description `*`: all types without their own schema.
             * @example order.created
             */
            type: string;
            /** @description 0: the type has no schema. */
            newestVersion: number;
            /** @enum {string} */
            compatibility: "NONE" | "BACKWARD" | "BACKWARD_LENIENT" | "FORWARD" | "FULL";
            description: string;
            deprecated: boolean;
            exampleCount: number;
            /** @example orders */
            topic: string;
            /** @description 0: the type has no schema. */
            version: number;
            schema?: {
                [key: string]: unknown;
            } | boolean;
            /** @description Payloads that match the newest schema. */
            examples: unknown[];
            /**
             * Format: date-time
             * @description When the version was registered, or else the type.
             */
            createdAt: string;
            /**
             * @description The topic's strictest schema setting.
             * @enum {string}
             */
            checking: "off" | "check" | "enforce" | "require";
            /** @description Explains `checking` to people; may change. */
            notice: string;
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
        TestDeliveryView: {
            /** @description Whether the endpoint answered 2xx. */
            delivered: boolean;
            /** @example msg_… */
            messageId: string;
            status: number | null;
            durationMs: number;
            error: components["schemas"]["AttemptFaultView"] | null;
        };
        PortalEventTypeSummaryView: {
            type: string;
            description: string;
            deprecated: boolean;
            hasExample: boolean;
        };
        PortalEventTypesView: {
            data: components["schemas"]["PortalEventTypeSummaryView"][];
        };
        PortalEventTypeView: {
            type: string;
            description: string;
            deprecated: boolean;
            hasExample: boolean;
            /** @description Null: it has none. */
            schema: ({
                [key: string]: unknown;
            } | null) | boolean;
            /** @description Payloads. */
            examples: unknown[];
        };
        PortalFailureView: {
            message: string;
            /** @description The start of the endpoint's response. */
            responseBody: string | null;
        };
        PortalTestView: {
            /** @description Whether the endpoint answered 2xx. */
            delivered: boolean;
            messageId: string;
            responseStatus: number | null;
            durationMs: number;
            error: components["schemas"]["PortalFailureView"] | null;
        };
        ScheduledEventView: {
            /** @description The event's CloudEvents id, as the request had it. */
            id: string;
            source: string;
            type: string;
            /** @description The event's `partitionkey`. */
            key: string | null;
            tenant: string | null;
            topic: string;
            /** @description If the request had an `id`: the id in the topic, which is new for each firing. */
            eventId?: string;
            /** @description Every delivery of the event will have this id. */
            messageId: string;
            /**
             * @description From `publishing` on, it is too late for a change.
             * @enum {string}
             */
            status: "waiting" | "publishing" | "published" | "failed";
            /** @description Why it has failed. */
            error: {
                code: string;
                message: string;
            } | null;
            /** Format: date-time */
            publishAt: string;
            /** Format: date-time */
            createdAt: string;
            /** @description The API key that has scheduled it. */
            keyId: string;
            /**
             * @description Only from POST: an earlier request has scheduled it.
             * @enum {boolean}
             */
            duplicate?: true;
            /** @description With `duplicate`: the event no longer waits, so this request causes no publication. */
            warning?: string;
            /**
             * @description Only from POST: the status of the event that it has replaced. One that was `publishing` may still arrive.
             * @enum {string}
             */
            replaced?: "waiting" | "publishing" | "published" | "failed";
            /** @description Only from GET by id, with the scope `consume` or `browse`, until it is published: CloudEvents 1.0, JSON format. */
            event?: {
                [key: string]: unknown;
            };
        };
        ScheduledEventPageView: {
            data: components["schemas"]["ScheduledEventView"][];
            nextCursor: string | null;
        };
        ScheduleView: {
            id: string;
            uid: string;
            /** @description The tenant of the schedule and of its events. */
            tenant: string | null;
            /** @description Minute, hour, day of month, month and day of week. Seconds may stand first. Empty with `everySeconds`. */
            cron: string;
            /** @description Instead of `cron`: a run at each multiple of so many seconds since 1970. */
            everySeconds?: number | null;
            topic: string;
            /** @description A CloudEvent in JSON format, without `id` and `time`: each run has its own. Default `type`: the topic. Default `source`: /schedules/{id}. It may have the options of a job, such as `maxAttempts` and `uniqueKey`. */
            event: {
                [key: string]: unknown;
            };
            /** @description An IANA name, such as Europe/Berlin. */
            timezone: string;
            /**
             * @description Which runs Millrace publishes after a downtime: none, the latest one, or all.
             * @enum {string}
             */
            missed: "skip" | "latest" | "all";
            /** @enum {string} */
            status: "active" | "paused";
            /** @description The next five runs. Empty while the schedule is paused. */
            nextRuns: string[];
            lastRun: {
                /** @description The event's id. It also names the run among the topic's scheduled events. */
                id: string;
                /**
                 * Format: date-time
                 * @description When the run was due.
                 */
                at: string;
                /** @enum {string} */
                status: "waiting" | "published" | "failed" | "cancelled";
                /** @description Why it has failed. */
                error: {
                    code: string;
                    message: string;
                } | null;
            } | null;
            /** @description The latest period whose runs were not published. */
            lastSkipped: {
                /**
                 * Format: date-time
                 * @description The first skipped run.
                 */
                from: string;
                /**
                 * Format: date-time
                 * @description Later runs were not skipped.
                 */
                until: string;
                /**
                 * @description `missed`: Millrace could not publish in time. `changed`: the schedule was changed or paused while it was catching up.
                 * @enum {string}
                 */
                reason: "missed" | "changed";
            } | null;
            /** Format: date-time */
            createdAt: string;
            /** Format: date-time */
            updatedAt: string;
        };
        SchedulePageView: {
            data: components["schemas"]["ScheduleView"][];
            nextCursor: string | null;
        };
        SourceView: {
            /** Format: uuid */
            uid: string;
            id: string;
            name: string | null;
            /** @description Give it to the provider: `publicUrl`, or else `/in/{id}` at this request's host. */
            url: string;
            /** @description The topic that gets the events. */
            topic: string;
            /** @description The owner of the source and its events. Default: the key's. */
            tenant: string | null;
            /** @enum {string} */
            provider: "stripe" | "github" | "shopify" | "slack" | "twilio" | "paddle" | "meta" | "zoom" | "bitbucket" | "jira" | "trello" | "gitlab" | "linear" | "square" | "razorpay" | "hubspot" | "sendgrid" | "discord" | "line" | "standard" | "hmac" | "token";
            /** @description No response shows the secrets themselves. */
            secretCount: number;
            /** @description The URL that the provider calls. Required if the provider signs it, as Twilio does. */
            publicUrl?: string;
            /** @description How far a signed time may be from now. Default: 300 for most providers. */
            toleranceSeconds?: number;
            /** @description Headers to keep as extension attributes, beside the provider's usual ones. */
            keepHeaders?: string[];
            /** @description For `hmac` and `token`, the event's id: `header:NAME` or `body:PATH`. */
            idFrom?: string;
            /** @description The event's type, if not the provider's: `header:NAME` or `body:PATH`. */
            typeFrom?: string;
            /** @description The event's partition key: `header:NAME` or `body:PATH`. */
            keyFrom?: string;
            /** @description For `token`, its header. Default: `Authorization`, or the parameter `token`. */
            tokenHeader?: string;
            /** @description Required for `meta`: the word with which it tests the URL. It is no secret. */
            verifyToken?: string;
            hmac?: {
                /** @description The header with the signature. */
                header: string;
                /** @description The text before each signature, such as `sha256=`. */
                prefix?: string;
                /**
                 * @description Default: `sha256`.
                 * @enum {string}
                 */
                algorithm?: "sha1" | "sha256" | "sha512";
                /**
                 * @description Of the signature. Default: `hex`.
                 * @enum {string}
                 */
                encoding?: "hex" | "base64";
                /**
                 * @description Default: `text`.
                 * @enum {string}
                 */
                secretEncoding?: "text" | "hex" | "base64";
                /** @description A template with `{body}`, and maybe `{time}`, `{id}` and `{url}`. Default: `{body}`. */
                signedText?: string;
                /** @description The time of signing: `header:NAME` or `body:PATH`, or `signature:PREFIX`. */
                timeFrom?: string;
            };
            /** @description The largest body. The topic's `maxEventBytes` holds too. */
            maxBodyBytes: number;
            /** @description The time in which a body must arrive. */
            timeoutSeconds: number;
            /** @description Verified requests, in all processes together. Forged ones do not count. */
            maxRequestsPerSecond: number;
            health: {
                /**
                 * @description `waiting`: it has not accepted a request yet. `warning`: it has only refused for five minutes, or a path finds no value.
                 * @enum {string}
                 */
                state: "waiting" | "healthy" | "warning" | "failing";
                /**
                 * @description Null unless it fails or warns.
                 * @enum {string|null}
                 */
                reason: "method-not-allowed" | "compressed" | "signature-missing" | "signature-malformed" | "signature-mismatch" | "time-out-of-range" | "secret-missing" | "incomplete" | "flooded" | "too-large" | "rate-limited" | "rejected" | "unavailable" | "id-not-found" | "type-not-found" | "key-not-found" | null;
                /** @description The reason in words. */
                message: string | null;
                /**
                 * Format: date-time
                 * @description When this state began.
                 */
                since: string;
            };
            /** Format: date-time */
            lastAcceptedAt: string | null;
            /** Format: date-time */
            lastRefusedAt: string | null;
            /** @description The number of refused requests by reason, since its creation. */
            refused: {
                [key: string]: number;
            };
            /** @description The number of events in which `idFrom`, `typeFrom` or `keyFrom` found no value, since its creation. */
            notFound: {
                [key: string]: number;
            };
            /** Format: date-time */
            createdAt: string;
        };
        SourcePageView: {
            data: components["schemas"]["SourceView"][];
            nextCursor: string | null;
        };
        RefusalView: {
            /** Format: date-time */
            at: string;
            /** @enum {string} */
            reason: "method-not-allowed" | "compressed" | "signature-missing" | "signature-malformed" | "signature-mismatch" | "time-out-of-range" | "secret-missing" | "incomplete" | "flooded" | "too-large" | "rate-limited" | "rejected" | "unavailable";
            /** @description What was wrong. It has no secret, and no text of an unverified request. */
            detail: string;
            /** @description Only of a verified request. */
            eventId: string | null;
            /** @description Only of a verified request. */
            eventType: string | null;
        };
        RefusalPageView: {
            data: components["schemas"]["RefusalView"][];
            nextCursor: string | null;
        };
        QueueRetryView: {
            /** @description After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch. */
            maxAttempts: number | null;
            /** @description The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random. */
            backoffSeconds: number[];
            /** @description After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number. */
            maxLostLeases: number | null;
        };
        GroupLimitView: {
            /** @description Deliveries that run at the same time. Null: no limit. */
            concurrency: number | null;
            /** @description Deliveries that start per second, retries included. Null: no limit. */
            maxPerSecond: number | null;
        };
        DebounceView: {
            /** @description How long a key must be quiet. Required, except in a patch. */
            seconds: number;
            /** @description The longest wait of a key that is never quiet. Default: ten times `seconds`. */
            maxSeconds: number;
        };
        QueueView: {
            /** @description How long a worker has a message, unless it asks for another time. */
            leaseSeconds: number;
            /** @description How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it. */
            delaySeconds: number;
            /**
             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
             * @enum {string}
             */
            ordering: "none" | "key" | "partition" | "key-or-partition";
            /** @description Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`. */
            priorities: boolean;
            /** @description Jobs that all workers together may run at a time. */
            concurrency: number;
            /** @description Messages that workers receive per second. Null: no limit. */
            maxPerSecond: number | null;
            /** @description The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000. */
            breakerThreshold: number | null;
            /** @description Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue. */
            deadLetterTopic: string | null;
            /** @description This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there. */
            outcomeTopic: string | null;
            /** @description Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages. */
            shareOutcomes: boolean;
            /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
            resultSeconds: number | null;
            /** @description The largest result that is kept, in bytes of JSON. */
            maxResultBytes: number;
            /** @description Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`. */
            enforceSchemas: boolean | null;
            /**
             * @description `record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.
             * @enum {string}
             */
            payload: "event" | "record";
            /** @description Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change. */
            consumerGroup: string | null;
            retry: components["schemas"]["QueueRetryView"];
            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
            perTenant?: components["schemas"]["GroupLimitView"] | null;
            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
            perKey?: components["schemas"]["GroupLimitView"] | null;
            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
            debounce?: components["schemas"]["DebounceView"] | null;
        };
        RetryView: {
            /** @description After this many failed attempts, a delivery is dead. 1: no retry. */
            maxAttempts: number;
            /** @description The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause. */
            backoffSeconds: number[];
            /** @description Share of a pause that is added at random. */
            jitter: number;
        };
        WebhookBatchView: {
            /** @description Events in one request. */
            maxEvents: number;
            /** @description Bytes of the body. A larger event is sent alone. */
            maxBytes: number;
            /** @description How long the first event waits for others. */
            maxSeconds: number;
        };
        WebhookOAuth2View: {
            /**
             * Format: uri
             * @description The token endpoint.
             */
            tokenUrl: string;
            clientId: string;
            /**
             * @description Where the token request has the id and the secret: in HTTP Basic authentication, or in its body.
             * @enum {string}
             */
            authentication: "basic" | "body";
            /** @description Scopes, separated by spaces. */
            scope: string | null;
            /** @description Further parameters of the token request, such as `audience`. */
            parameters: {
                [key: string]: string;
            };
            /** @description Whether the token request uses `clientCertificate` too, with its `ca` (RFC 8705). */
            useClientCertificate: boolean;
            /** @description Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
            clientSecret: string;
        };
        WebhookClientCertificateView: {
            /** @description PEM: the certificate, followed by its intermediate certificates. */
            certificate: string;
            /** @description PEM: the only authorities that may issue the receiver's certificate. Null: the usual ones. */
            ca: string | null;
            /** @description Read from the certificate. A request may repeat it, without effect. */
            subject: string;
            /**
             * Format: date-time
             * @description Read from the certificate. A request may repeat it, without effect.
             */
            expiresAt: string;
            /** @description PEM: the private key, without a passphrase. Stored encrypted and never shown again. The value `[hidden]` keeps the stored one. */
            key: string;
        };
        WebhookView: {
            url: string;
            /**
             * @description Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.
             * @enum {string}
             */
            ordering: "none" | "key" | "partition" | "key-or-partition";
            /** @description The maximum number of concurrent requests. Null: Millrace finds the limit. */
            concurrency: number | null;
            /** @description The maximum number of requests per second, retries included. Null: no limit. */
            maxPerSecond: number | null;
            timeoutSeconds: number;
            /** @enum {string} */
            payload: "standard" | "cloudevents-binary" | "cloudevents-structured";
            /** @description Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's. */
            traceHeaders: boolean | null;
            /** @description Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL. */
            showInPortal: boolean;
            /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
            perTenant?: components["schemas"]["GroupLimitView"] | null;
            /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
            perKey?: components["schemas"]["GroupLimitView"] | null;
            /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
            debounce?: components["schemas"]["DebounceView"] | null;
            retry: components["schemas"]["RetryView"];
            /** @description Null: one by one. */
            batch: components["schemas"]["WebhookBatchView"] | null;
            /** @description Extra request headers by lower-case name. Each value is `[hidden]`. */
            headers: {
                [key: string]: string;
            };
            /** @description Gets a bearer token for the requests. Null: none. */
            oauth2: components["schemas"]["WebhookOAuth2View"] | null;
            /** @description For mutual TLS. Null: none. */
            clientCertificate: components["schemas"]["WebhookClientCertificateView"] | null;
        };
        S3View: {
            /** @description Null: Amazon's endpoint of the region. */
            endpoint: string | null;
            region: string;
            /** @description Whether the bucket is part of the path instead of the host name. */
            pathStyle: boolean;
            /** @description Signs with the AWS role of Millrace's machine, instead of an access key. */
            machineRole?: boolean;
        };
        FilesView: {
            /** @description `s3://bucket/prefix`, or `file:folder` below MILLRACE_FILES_DIR. */
            url: string;
            /** @enum {string} */
            format: "ndjson" | "parquet";
            /**
             * @description NDJSON: `gzip`. Parquet: `snappy` (default) or `zstd`.
             * @enum {string}
             */
            compression: "gzip" | "snappy" | "zstd";
            /**
             * @description The period that each folder holds, in UTC.
             * @enum {string}
             */
            partitionBy: "hour" | "day" | "none";
            /** @description Whether a complete folder gets an empty file `_SUCCESS`. */
            successMarker: boolean;
            /** @description Null for a directory. */
            s3: components["schemas"]["S3View"] | null;
        };
        BatchView: {
            /** @description A batch closes when it has this many events. */
            maxEvents: number;
            /** @description A batch closes before its file, as it is written, exceeds this size. */
            maxBytes: number;
            /** @description A batch closes this long after it got its first event. */
            maxSeconds: number;
            files: components["schemas"]["FilesView"];
        };
        HealthView: {
            /** @enum {string} */
            state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
            /**
             * @description Null: there is nothing to say.
             * @enum {string|null}
             */
            reason: "slow" | "limited" | "retrying" | "short-retention" | "topic-replaced" | "endpoint" | "workers" | "destination" | "undecodable" | "transform" | "hidden-field" | "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "requested" | "failover" | "restore" | "gone" | "failing" | "topic-deleted" | "read-from-kafka" | null;
            /** @description The reason in words. */
            message: string | null;
            /**
             * Format: date-time
             * @description When this state began.
             */
            since: string;
            /**
             * Format: date-time
             * @description From this time, the topic's retention may delete events that still wait. An estimate.
             */
            losesAt: string | null;
            /** @description Its latest loss of events. */
            lastGap: {
                /** Format: date-time */
                at: string;
                reasons: ("expired" | "truncated" | "deleted" | "unreadable" | "withheld")[];
                /** @description Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription. */
                events: number;
            } | null;
            /**
             * Format: date-time
             * @description Only if a webhook's client certificate expires soon, or has expired.
             */
            certificateExpiresAt?: string;
            /** @description Only if its stored failures take half of their share, or more: that fact in words. */
            storageWarning?: string;
            /** @description Only if it is ordered by key, and got events without one in the last day. */
            orderWarning?: string;
            /** @description Only in a subscription's own view, if it matches none of a topic's sampled plain records for lack of a tenant or a type. */
            matchWarning?: string;
        };
        SubscriptionView: {
            uid: string;
            id: string;
            name: string | null;
            /** @description With `topics`: one of them. */
            topic: string;
            /** @description For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal. */
            topics?: string[] | "portal";
            /** @description With `topics`: those whose new events it gets. */
            currentTopics?: string[];
            /** @enum {string} */
            kind: "stream" | "queue" | "webhook" | "batch";
            filter: {
                [key: string]: unknown;
            } | null;
            tenant: string | null;
            allTenants: boolean;
            raw: boolean;
            transform: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
                /** @description A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`. */
                body?: {
                    [key: string]: unknown;
                } | null;
            } | null;
            deadLetterRetentionSeconds: number | null;
            /** @description As requested. */
            start: ("earliest" | "latest") | {
                /** Format: date-time */
                time: string;
            } | {
                offsets: {
                    [key: string]: number;
                };
            } | {
                group: string;
                /**
                 * @description Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.
                 * @enum {string}
                 */
                otherwise?: "earliest" | "latest";
            };
            /** @description The start as offsets by partition. */
            startOffsets: {
                [key: string]: number;
            };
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
            health: components["schemas"]["HealthView"];
        };
        SubscriptionPageView: {
            data: components["schemas"]["SubscriptionView"][];
            nextCursor: string | null;
        };
        SoughtPartitionView: {
            partition: number;
            /** @description The next offset before the seek. */
            from: number;
            /** @description The next offset after it. */
            to: number;
        };
        SeekPreviewView: {
            partitions: components["schemas"]["SoughtPartitionView"][];
            /** @description Send it to the same route to carry out this dry run. */
            confirmation: string;
            /**
             * Format: date-time
             * @description When the confirmation expires.
             */
            expiresAt: string;
        };
        StartedSeekView: {
            /** @example op-webhook-… */
            id: string;
            subscriptionUid: string;
            /** @enum {string} */
            type: "resend" | "retry" | "seek" | "purge" | "flush" | "delete";
            /** @enum {string} */
            status: "running" | "done";
            /** @description Number of its events; of a seek, purge or flush: its partitions. */
            total: number;
            /** @description Delivered events, deleted dead letters, or finished partitions. */
            delivered: number;
            /** @description Events that became dead letters again, were purged, or whose retry failed. */
            failed: number;
            /** Format: date-time */
            createdAt: string;
            /** Format: date-time */
            finishedAt: string | null;
            partitions: components["schemas"]["SoughtPartitionView"][];
        };
        UndeliveredView: {
            /** @description Its own events that are neither delivered nor dead letters. */
            events: number;
            /** @description False: a lower bound, or an estimate of a large or compacted backlog. */
            isExact: boolean;
        };
        LastFailureView: {
            /** Format: date-time */
            at: string;
            error: components["schemas"]["AttemptFaultView"];
        };
        OperationView: {
            /** @example op-webhook-… */
            id: string;
            subscriptionUid: string;
            /** @enum {string} */
            type: "resend" | "retry" | "seek" | "purge" | "flush" | "delete";
            /** @enum {string} */
            status: "running" | "done";
            /** @description Number of its events; of a seek, purge or flush: its partitions. */
            total: number;
            /** @description Delivered events, deleted dead letters, or finished partitions. */
            delivered: number;
            /** @description Events that became dead letters again, were purged, or whose retry failed. */
            failed: number;
            /** Format: date-time */
            createdAt: string;
            /** Format: date-time */
            finishedAt: string | null;
        };
        PortalEndpointView: {
            id: string;
            name: string | null;
            /** @description Its path is `/[hidden]` if the operator has entered it, and has not shared it. */
            url: string;
            /** @description Types, or patterns such as `order.*`. Null: all types, also future ones. */
            eventTypes: string[] | null;
            /** @description The operator has set further conditions. They stay when `eventTypes` changes. */
            customFilter: boolean;
            /** @description It was set up for a part of the events. Setting `eventTypes` ends this. */
            limited: boolean;
            /** @enum {string} */
            status: "active" | "failing" | "paused" | "disabled";
            /** Format: date-time */
            statusSince: string;
            statusMessage: string | null;
            /** Format: date-time */
            createdAt: string;
        };
        PortalEndpointPageView: {
            data: components["schemas"]["PortalEndpointView"][];
            nextCursor: string | null;
            /** @description How many the tenant may have. */
            maxEndpoints: number;
        };
        PortalProgressView: {
            waiting: components["schemas"]["UndeliveredView"];
            /** @description Events that have used up their attempts. */
            dead: number;
            /**
             * Format: date-time
             * @description Null: nothing has failed, or the endpoint is not active.
             */
            nextAttemptAt: string | null;
            /**
             * Format: date-time
             * @description The first failure since the last success.
             */
            failingSince: string | null;
            lastFailure: {
                message: string;
                responseStatus: number | null;
            } | null;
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
        PortalSendingView: {
            /** @description How many will be sent. */
            events: number;
        };
        DeadLetterSummaryView: {
            /** @example msg_… */
            messageId: string;
            /** @description The event's key. Null: it has none, or `keyBase64`. */
            key: string | null;
            /** @description Replaces `key` if the key is not text, or is empty. */
            keyBase64?: string;
            /**
             * @description The record has a key and a null value: the key is deleted.
             * @enum {boolean}
             */
            tombstone?: true;
            eventId: string;
            source: string;
            type: string;
            partition: number;
            offset: number;
            /** @description Only for a webhook with `topics`. */
            topic?: string;
            /** @description The message id. */
            id: string;
            attempts: number;
            /** Format: date-time */
            deadAt: string;
            /** @description Error of the last attempt. */
            error: components["schemas"]["AttemptFaultView"];
            /** @description Why the last move to the queue's `deadLetterTopic` failed. */
            moveError?: components["schemas"]["AttemptFaultView"];
        };
        DeadLetterSummaryPageView: {
            data: components["schemas"]["DeadLetterSummaryView"][];
            nextCursor: string | null;
        };
        DebugInfoView: {
            /** @description The name of the worker that had the message. */
            worker?: string;
            /** @description The stack trace of the worker's error. */
            stack?: string;
        };
        RecordHeaderView: {
            name: string;
            value?: string;
            /** @description Replaces `value` if the bytes are not UTF-8. */
            valueBase64?: string;
        };
        DeadLetterWithEventView: {
            /** @example msg_… */
            messageId: string;
            /** @description The event's key. Null: it has none, or `keyBase64`. */
            key: string | null;
            /** @description Replaces `key` if the key is not text, or is empty. */
            keyBase64?: string;
            /**
             * @description The record has a key and a null value: the key is deleted.
             * @enum {boolean}
             */
            tombstone?: true;
            eventId: string;
            source: string;
            type: string;
            partition: number;
            offset: number;
            /** @description Only for a webhook with `topics`. */
            topic?: string;
            /** @description The message id. */
            id: string;
            attempts: number;
            /** Format: date-time */
            deadAt: string;
            /** @description Error of the last attempt. */
            error: components["schemas"]["AttemptFaultView"];
            /** @description Why the last move to the queue's `deadLetterTopic` failed. */
            moveError?: components["schemas"]["AttemptFaultView"];
            /** @description Only for queues, and only for a key without a tenant. */
            debug?: components["schemas"]["DebugInfoView"];
            /** @description Headers of the Kafka record that are not attributes of the event. */
            headers: components["schemas"]["RecordHeaderView"][];
            /** @description The event in CloudEvents JSON format. */
            event: {
                [key: string]: unknown;
            };
        };
        DeadLetterCountView: {
            /** @description Send it to the same route to carry out this dry run. */
            confirmation: string;
            /**
             * Format: date-time
             * @description When the confirmation expires.
             */
            expiresAt: string;
            /** @description Number of the selected dead letters. */
            total: number;
        };
        FailureGroupView: {
            /** @description The same cause always has the same id. */
            id: string;
            /** @description The event type. */
            type: string;
            /** @description The last error's code. */
            code: string;
            /** @description The receiver's HTTP status, or one that the message names. */
            status: number | null;
            /** @description The error's class and innermost cause, without SQL, and with `*` for ids, numbers and quoted values. */
            pattern: string;
            retrying: number;
            deadLetters: number;
            /**
             * Format: date-time
             * @description When the first of these events began to fail in this way.
             */
            firstFailedAt: string;
            /** Format: date-time */
            lastFailedAt: string;
            /** @description A dead letter, if the group has one. */
            example: {
                /** @example msg_… */
                messageId: string;
                /** @description The event's key. Null: it has none, or `keyBase64`. */
                key: string | null;
                /** @description Replaces `key` if the key is not text, or is empty. */
                keyBase64?: string;
                /**
                 * @description The record has a key and a null value: the key is deleted.
                 * @enum {boolean}
                 */
                tombstone?: true;
                eventId: string;
                source: string;
                type: string;
                partition: number;
                offset: number;
                topic: string;
                error: components["schemas"]["AttemptFaultView"];
            };
            /** @description Only for queues, and only for a key without a tenant. */
            debug?: components["schemas"]["DebugInfoView"];
        };
        FailureGroupPageView: {
            data: components["schemas"]["FailureGroupView"][];
            nextCursor: string | null;
        };
        ResendPreviewView: {
            /** @description The events that the subscription matches in the range. */
            total: number;
            /** @description False: the range is too large to read now, so `total` is an estimate. */
            isExact: boolean;
            /** @description Whether it has found that events of the range are no longer in the topic. */
            hasGaps: boolean;
            /** @description The range as offsets. Not for a tenant's key. */
            partitions?: {
                partition: number;
                from: number;
                /** @description Exclusive. */
                to: number;
            }[];
            downstream: {
                /** @description Those that the map knows, the nearest first. */
                consumers: {
                    /** @enum {string} */
                    kind: "stream" | "queue" | "webhook" | "batch" | "group";
                    /** @description Its id. Null: it stands for `count` of its kind. */
                    name: string | null;
                    count: number;
                    /** @description The topic through which the new events reach it. */
                    topic: string;
                }[];
                /** @description Sentences on what may be missing, and why. */
                omissions: string[];
            };
            /** @description Send it to the same route to carry out this dry run. */
            confirmation: string;
            /**
             * Format: date-time
             * @description When the confirmation expires.
             */
            expiresAt: string;
        };
        ReadTokenView: {
            /**
             * @description For `?access_token=`.
             * @example mrt_…
             */
            token: string;
            /** Format: date-time */
            expiresAt: string;
        };
        TriedEventView: {
            partition: number;
            offset: number;
            type: string;
            subject: string | null;
            /** Format: date-time */
            storedAt: string | null;
            matches: boolean;
            /**
             * @description What the transform does to an event that matches.
             * @enum {string}
             */
            effect?: "failed" | "changed" | "unchanged";
        };
        TransformSampleView: {
            partition: number;
            offset: number;
            type: string;
            /** @enum {string} */
            effect: "failed" | "changed" | "unchanged";
            /** @description Why the event cannot be shaped. */
            failure: string | null;
            /** @description The data as text; null: none, or binary. */
            before: string | null;
            /** @description The shaped data, or the template's body. */
            after: string | null;
            /** @description Whether a text is cut off after 64 KiB. */
            isTruncated: boolean;
        };
        FilterTrialView: {
            counts: {
                tried: number;
                matched: number;
                changed: number;
                failed: number;
            };
            /** @description Newest first. */
            events: components["schemas"]["TriedEventView"][];
            /** @description The newest three events of each effect, failures first. */
            samples: components["schemas"]["TransformSampleView"][];
            /** @description Paths and placeholders without a value in any matching event. */
            unmatched: string[];
        };
        ListedAttemptView: {
            /** @description The subscription's id. */
            subscription: string;
            /** @description Only for a webhook with `topics`. Empty: it was deleted. */
            topic?: string;
            /**
             * Format: date-time
             * @description When the attempt ended.
             */
            at: string;
            /** @description The event's type. Null: neither the log nor the topic tells it. */
            type: string | null;
            /** @description The event's id. Null: as for `type`. */
            eventId: string | null;
            /** @description Null: as for `type`. */
            messageId: string | null;
            partition: number;
            offset: number;
            /**
             * @description `dead`: it failed, and no retry follows. `released`: a lease ended without using up an attempt.
             * @enum {string}
             */
            status: "completed" | "failed" | "dead" | "released";
            /**
             * @description `probe`: it tested a failing receiver. `operation`: a user asked for a retry or a resend.
             * @enum {string}
             */
            trigger: "schedule" | "probe" | "operation";
            /** @description 1 + the attempts that the event had used up before. Null for files. */
            number: number | null;
            /** @description Of the request, the lease, or writing the file. Null: unknown. */
            durationMs: number | null;
            /** @description The receiver's HTTP status. */
            responseStatus: number | null;
            error: components["schemas"]["AttemptFaultView"] | null;
            /** @description Only for queues, and only for a key without a tenant. */
            debug?: components["schemas"]["DebugInfoView"];
            /** @description The URL of the file. */
            file: string | null;
        };
        AttemptPageView: {
            data: components["schemas"]["ListedAttemptView"][];
            /** @description Null: the list is complete. A search may return a cursor with a short or empty page. */
            nextCursor: string | null;
            /**
             * Format: date-time
             * @description Attempts before this time may be missing. Null: the attempt log is switched off.
             */
            completeSince: string | null;
        };
        AuditEntryView: {
            /** Format: uuid */
            id: string;
            /** Format: date-time */
            at: string;
            /** @enum {string} */
            action: "key.created" | "key.revoked" | "key.confirmed" | "sign-in.started" | "sign-in.ended" | "tenant.created" | "tenant.changed" | "tenant.deleted" | "tenant.released" | "portal-link.created" | "portal-link.used" | "encryption-key.rotated" | "encryption-key.retired" | "topic.created" | "topic.rejected" | "topic.changed" | "topic.deleted" | "schema.changed" | "schema.deleted" | "subscription.created" | "subscription.changed" | "subscription.deleted" | "subscription.paused" | "subscription.resumed" | "subscription.sought" | "subscription.purged" | "dead-letter.deleted" | "dead-letters.deleted" | "dead-letters.expired" | "subscription.redriven" | "subscription.resent" | "subscription.retried" | "subscription.flushed" | "message.cancelled" | "message.rejected" | "secret.read" | "secret.rotated" | "payloads.read" | "schedule.created" | "schedule.changed" | "schedule.deleted" | "schedule.paused" | "schedule.resumed" | "source.created" | "source.changed" | "source.deleted" | "job.created" | "job.retried" | "job.cancelled" | "job.deleted" | "scheduled-event.retried" | "scheduled-event.deleted" | "scheduled-events.expired" | "group.muted" | "group.unmuted" | "database.failed-over" | "change.lost";
            /** @description Null for a tenant's key, if the operator has acted. */
            actor: {
                /** @description `admin` for the installation's admin key; `(portal)` for a customer. */
                keyId: string;
                keyUid: string;
                /** @description The name of a person who has signed in. */
                person?: string;
                tenant: string | null;
            } | null;
            subject: {
                /** @enum {string} */
                type: "key" | "person" | "topic" | "subscription" | "source" | "job" | "encryption-key" | "scheduled-event" | "schedule" | "tenant" | "group" | "database";
                uid: string;
                /** @description For a topic or a person, the name. For an encryption key, its fingerprint. */
                id: string;
                /** @description Null for a key, a tenant or a consumer group. */
                topic: string | null;
                tenant: string | null;
            };
            details: {
                /** @description Of a new key. */
                scopes?: ("publish" | "read" | "inspect" | "browse" | "operate" | "consume" | "manage" | "admin")[];
                /**
                 * Format: date-time
                 * @description Of a new key or portal link.
                 */
                expiresAt?: string;
                /**
                 * @description Of a sign-in.
                 * @enum {string}
                 */
                role?: "viewer" | "support" | "developer" | "admin";
                /** @description The limit of that role. */
                topics?: string[];
                /** @description Of a portal link. */
                linkId?: string;
                /** @description Of a new portal link. */
                readOnly?: boolean;
                /** @description The names of changed fields. */
                fields?: string[];
                /** @description What has changed within those fields, such as `queue.leaseSeconds`. */
                settings?: string[];
                /** @description Of a schema. */
                eventType?: string;
                /** @description The schema's newest version; 0: the type has none. */
                version?: number;
                /** @description Whether the events of a topic were deleted with it. */
                dataDeleted?: boolean;
                /** @description Of the operation that the action has started. */
                operationId?: string;
                /** @description Only in entries of 0.2.0 and older. */
                deadLetterId?: string;
                /** @description Of dead letters, purged jobs, scheduled events or requests. */
                count?: number;
                /** @description Where payloads were read, such as `topics/orders`. */
                resources?: string[];
                messageId?: string;
                /** @description The encryption keys that a new one replaces. */
                formerKeys?: string[];
                /** @description Whether an encryption key was retired with `now`. */
                now?: boolean;
                /** @description Whether a tenant's id was released with `force`. */
                force?: boolean;
                /** @description Whether a new job writes files. */
                isExport?: boolean;
                /**
                 * Format: date-time
                 * @description The start of the time that a failover may have lost, or of the reads.
                 */
                since?: string;
                /**
                 * Format: date-time
                 * @description The end of that time.
                 */
                until?: string;
                /**
                 * @description What a failover has lost. `missing`: Kafka no longer has the entity, so it was probably deleted.
                 * @enum {string}
                 */
                change?: "created" | "changed" | "deleted" | "missing";
            };
        };
        AuditEntryPageView: {
            data: components["schemas"]["AuditEntryView"][];
            nextCursor: string | null;
        };
        CountsView: {
            waiting: number;
            delayed: number;
            running: number;
            retrying: number;
            dead: number;
            /** @description For a queue with `priorities`: how many of the waiting jobs that it has read have each. */
            waitingByPriority?: {
                high: number;
                normal: number;
                low: number;
            };
            /** @description Since `completedSince`. It follows a few seconds late, and a crash can lose some. */
            completed: number;
            /** Format: date-time */
            completedSince: string;
            /** @description The counts that are not exact. `waiting` is estimated in a large backlog. */
            approximate: ("waiting" | "completed")[];
        };
        ConsumerGroupView: {
            id: string;
            /** @enum {string} */
            owner: "other" | "millrace";
            muted: boolean;
            topicCount: number;
            /** @description The topic in the worst state, to which `message` refers. */
            topic: string | null;
            /** @enum {string} */
            state: "inactive" | "unknown" | "healthy" | "falling-behind" | "no-members" | "stuck" | "expiring";
            /** @description What the state means for this group. */
            message: string | null;
            /**
             * Format: date-time
             * @description When the state began, as far as Millrace has seen.
             */
            since: string | null;
            /** @description Null: unknown. */
            members: number | null;
            /** @description Offsets after its commits. Null: unknown. */
            lag: number | null;
            /** @description False if Kafka has withheld a commit or the end of a partition. */
            isLagComplete: boolean;
            /** @description The age of the oldest event that waits for it. */
            lagSeconds: number | null;
            /** @enum {string} */
            lagTrend: "growing" | "steady" | "shrinking";
            /**
             * Format: date-time
             * @description With `expiring`: when retention may delete a waiting event.
             */
            losesAt: string | null;
            /** @description The first waiting event of each partition of `topic` whose commit has stopped, longest wait first. The culprit can be a later event of the same batch. */
            stoppedAt: {
                partition: number;
                offset: number;
            }[];
            /** @description The queue that gives it retries; of several, the worst. Null: it has none. */
            queue: {
                id: string;
                /**
                 * @description Null: its module does not respond.
                 * @enum {string|null}
                 */
                state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled" | null;
                message: string | null;
            } | null;
            /** @description Those of its queues. Null: it has none, or they are unknown. */
            deadLetters: number | null;
        };
        AttemptView: {
            /**
             * Format: date-time
             * @description When the attempt ended.
             */
            at: string;
            /** @description The event's type. Null: neither the log nor the topic tells it. */
            type: string | null;
            /** @description The event's id. Null: as for `type`. */
            eventId: string | null;
            /** @description Null: as for `type`. */
            messageId: string | null;
            partition: number;
            offset: number;
            /**
             * @description `dead`: it failed, and no retry follows. `released`: a lease ended without using up an attempt.
             * @enum {string}
             */
            status: "completed" | "failed" | "dead" | "released";
            /**
             * @description `probe`: it tested a failing receiver. `operation`: a user asked for a retry or a resend.
             * @enum {string}
             */
            trigger: "schedule" | "probe" | "operation";
            /** @description 1 + the attempts that the event had used up before. Null for files. */
            number: number | null;
            /** @description Of the request, the lease, or writing the file. Null: unknown. */
            durationMs: number | null;
            /** @description The receiver's HTTP status. */
            responseStatus: number | null;
            error: components["schemas"]["AttemptFaultView"] | null;
            /** @description Only for queues, and only for a key without a tenant. */
            debug?: components["schemas"]["DebugInfoView"];
            /** @description The URL of the file. */
            file: string | null;
        };
        PortalListedDeliveryView: {
            id: string;
            /** @description Its id. */
            endpoint: string;
            type: string | null;
            eventId: string | null;
            messageId: string | null;
            key: string | null;
            /**
             * @description `unknown`: Millrace cannot tell. See `reason`.
             * @enum {string}
             */
            state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
            /**
             * @description Why it is in this state. Null: there is nothing to add.
             * @enum {string|null}
             */
            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
            /** Format: date-time */
            nextAttemptAt: string | null;
            /**
             * Format: date-time
             * @description When the event was stored. Null: it is no longer kept.
             */
            at: string | null;
        };
        PortalDeliveryPageView: {
            data: components["schemas"]["PortalListedDeliveryView"][];
            /** @description A search may return a cursor with a short or empty page. */
            nextCursor: string | null;
            /** @description Whether some events could not be read, and may be missing. */
            isPartial: boolean;
        };
        PortalAttemptView: {
            /**
             * Format: date-time
             * @description When the attempt ended.
             */
            at: string;
            /** @enum {string} */
            status: "completed" | "failed";
            /** @description It has failed, and no retry follows. */
            final: boolean;
            /** @description Somebody has asked for it. */
            manual: boolean;
            number: number | null;
            durationMs: number | null;
            responseStatus: number | null;
            error: components["schemas"]["PortalFailureView"] | null;
            /** @description Its id. */
            endpoint: string;
            type: string | null;
            eventId: string | null;
            messageId: string | null;
            /** @description The same for all attempts of one event to one endpoint. */
            deliveryId: string;
        };
        PortalAttemptPageView: {
            data: components["schemas"]["PortalAttemptView"][];
            /** @description A search may return a cursor with a short or empty page. */
            nextCursor: string | null;
            /**
             * Format: date-time
             * @description Attempts before this time may be missing. Null: the attempt log is switched off.
             */
            completeSince: string | null;
        };
        RebuiltRequestView: {
            /**
             * @description It is rebuilt from the webhook's present settings, so an earlier attempt may have sent another one.
             * @enum {boolean}
             */
            rebuilt: true;
            /** @enum {string} */
            method: "POST";
            url: string;
            /** @description A value is `[hidden]` if it may be secret, or if it differs between attempts. */
            headers: {
                name: string;
                value: string;
            }[];
            /** @description Of a webhook with batches: a batch with only this event. */
            body: string;
            /** @enum {string} */
            bodyEncoding: "utf8" | "base64";
            /** @description The size of the whole body. */
            bodyBytes: number;
            /** @description Whether `body` has only its first 64 KiB. */
            bodyTruncated: boolean;
        };
        PortalAttemptFactsView: {
            /**
             * Format: date-time
             * @description When the attempt ended.
             */
            at: string;
            /** @enum {string} */
            status: "completed" | "failed";
            /** @description It has failed, and no retry follows. */
            final: boolean;
            /** @description Somebody has asked for it. */
            manual: boolean;
            number: number | null;
            durationMs: number | null;
            responseStatus: number | null;
            error: components["schemas"]["PortalFailureView"] | null;
        };
        PortalDeliveryView: {
            id: string;
            /** @description Its id. */
            endpoint: string;
            type: string | null;
            eventId: string | null;
            messageId: string | null;
            key: string | null;
            /**
             * @description `unknown`: Millrace cannot tell. See `reason`.
             * @enum {string}
             */
            state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
            /**
             * @description Why it is in this state. Null: there is nothing to add.
             * @enum {string|null}
             */
            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
            /** Format: date-time */
            nextAttemptAt: string | null;
            /** @description Whether the event is no longer kept. */
            expired: boolean;
            request: components["schemas"]["RebuiltRequestView"] | null;
            /** @description Oldest first. */
            attempts: components["schemas"]["PortalAttemptFactsView"][];
        };
        ConsumerGroupPageView: {
            data: components["schemas"]["ConsumerGroupView"][];
            nextCursor: string | null;
            /** @description The length of the whole list. */
            total: number;
            /** @description Sentences on what may be missing, and why. */
            omissions: string[];
            /** @description The mutes with `*`. Empty for a key with limits. */
            mutedPatterns: string[];
        };
        ConsumerGroupTopicView: {
            topic: string;
            /** @enum {string} */
            state: "inactive" | "unknown" | "healthy" | "falling-behind" | "no-members" | "stuck" | "expiring";
            /** @description What the state means for this group. */
            message: string | null;
            /**
             * Format: date-time
             * @description When the state began, as far as Millrace has seen.
             */
            since: string | null;
            /** @description Null: unknown. */
            members: number | null;
            /** @description Offsets after its commits. Null: unknown. */
            lag: number | null;
            /** @description False if Kafka has withheld a commit or the end of a partition. */
            isLagComplete: boolean;
            /** @description The age of the oldest event that waits for it. */
            lagSeconds: number | null;
            /** @enum {string} */
            lagTrend: "growing" | "steady" | "shrinking";
            /**
             * Format: date-time
             * @description With `expiring`: when retention may delete a waiting event.
             */
            losesAt: string | null;
            /** @description The first waiting event of each partition of `topic` whose commit has stopped, longest wait first. The culprit can be a later event of the same batch. */
            stoppedAt: {
                partition: number;
                offset: number;
            }[];
            /** @description The queue that gives it retries; of several, the worst. Null: it has none. */
            queue: {
                id: string;
                /**
                 * @description Null: its module does not respond.
                 * @enum {string|null}
                 */
                state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled" | null;
                message: string | null;
            } | null;
            /** @description Those of its queues. Null: it has none, or they are unknown. */
            deadLetters: number | null;
            /** @description All that name it in this topic. Usually that is one. */
            queues: {
                id: string;
                /**
                 * @description Null: its module does not respond.
                 * @enum {string|null}
                 */
                state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled" | null;
                message: string | null;
            }[];
            /** @description The events that it reads in a second. Null: unknown. */
            perSecond: number | null;
            /** @description Where its members get the records of each watched partition. */
            partitions: {
                fromQueue: number[];
                fromKafka: number[];
            };
        };
        SubscriptionFiguresView: {
            uid: string;
            id: string;
            name: string | null;
            /** @enum {string} */
            kind: "stream" | "queue" | "webhook" | "batch";
            topic: string;
            /** @description Only for a webhook with `topics`. */
            currentTopics?: string[];
            /** @description Only for a queue with one, if the key sees groups. */
            consumerGroup?: string;
            tenant: string | null;
            /** @description The host of a webhook's endpoint, or the destination of files. */
            target: string | null;
            /** @description Null: its kind is `unavailable`. */
            health: components["schemas"]["HealthView"] | null;
            /** @description Null: its kind is `unavailable`. */
            undelivered: components["schemas"]["UndeliveredView"] | null;
            /** @description The same as `undelivered.events`. */
            backlog: number | null;
            /** @description Events that were delivered. */
            delivered: number;
            /** @description Failed attempts, once for each event. */
            failed: number;
            /** @description Those that it has now. Null: its kind is `unavailable`. */
            deadLetters: number | null;
            /** @description The share of failed attempts, from 0 to 1; null: no attempts. */
            errorRate: number | null;
            /** @description `delivered` in steps of three minutes, oldest first. The last step is still running. */
            trend: number[];
            /**
             * Format: date-time
             * @description Within a few seconds; null: never.
             */
            lastDeliveredAt: string | null;
        };
        SubscriptionFiguresPageView: {
            data: components["schemas"]["SubscriptionFiguresView"][];
            nextCursor: string | null;
            /** @description The length of the whole list. */
            total: number;
            /**
             * Format: date-time
             * @description Events and attempts count from this time.
             */
            since: string;
            /** @description Kinds whose module did not answer. */
            unavailable: ("stream" | "queue" | "webhook" | "batch")[];
        };
        TopicFiguresView: {
            uid: string;
            /** @description The topic has the same name in Kafka. */
            name: string;
            /** @description Kafka's id of this incarnation. */
            kafkaTopicId: string;
            partitions: number;
            /** @description False: the topic was adopted, and Millrace changes nothing of it in Kafka. */
            managed: boolean;
            checkSchemas: boolean;
            /** @description Includes `checkSchemas`. */
            enforceSchemas: boolean;
            /** @description Includes `enforceSchemas`. */
            requireSchemas: boolean;
            requireTenant?: boolean;
            openToTenants?: boolean;
            portal?: boolean;
            portalBoundary?: {
                kafkaTopicId: string;
                offsets: {
                    [key: string]: number;
                };
                leaderEpochs: {
                    [key: string]: number;
                };
            } | null;
            /** @description Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null. */
            customerTransform?: {
                /** @description Paths to remove from the data. A name also passes through arrays. */
                omit?: string[] | null;
                /** @description The only paths that stay in the data. Not with `omit`. */
                keep?: string[] | null;
            } | null;
            /** @enum {string} */
            decode?: "none" | "registry" | "registry-values";
            /** @enum {string} */
            cloudEventsHeaders?: "check" | "trust" | "ignore";
            /** @description A warning: this record seems to have another event's headers. A change of `cloudEventsHeaders` clears it. A tenant's key always reads null. */
            copiedHeaders?: {
                /**
                 * @description `partitionkey`: it differs from the record's key. `source`: it names another topic.
                 * @enum {string}
                 */
                attribute: "partitionkey" | "source";
                partition: number;
                offset: number;
                /** Format: date-time */
                foundAt: string;
            } | null;
            /** @description The header or the field that holds the tenant of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
            tenantFrom?: {
                /** @description Its exact name. */
                header?: string;
                /** @description A path into the JSON value, with dots. */
                field?: string;
            } | null;
            /** @description The header or the field that holds the type of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null. */
            typeFrom?: {
                /** @description Its exact name. */
                header?: string;
                /** @description A path into the JSON value, with dots. */
                field?: string;
            } | null;
            /** @description Of key, headers and data together. */
            maxEventBytes: number;
            /** @description How long a repeated event is dropped; 0: never. */
            deduplicationSeconds?: number;
            /** @description How long Kafka keeps events; -1: forever. */
            retentionSeconds?: number;
            /** @description How many bytes Kafka keeps per partition; -1: all. */
            retentionBytes?: number;
            /** Format: date-time */
            createdAt: string;
            /** @description Events that were stored. For a tenant's key: those of its tenant. */
            published: number;
            /** @description `published` in steps of three minutes, oldest first. The last step is still running. */
            trend: number[];
            /** @description Of one replica. Null: unknown, or the key is a tenant's. */
            sizeBytes: number | null;
            /** @description Subscriptions that the key sees. */
            subscriptions: number;
        };
        TopicFiguresPageView: {
            data: components["schemas"]["TopicFiguresView"][];
            nextCursor: string | null;
            /** @description The length of the whole list. */
            total: number;
            /**
             * Format: date-time
             * @description Events and attempts count from this time.
             */
            since: string;
        };
        DeliveryView: {
            /** @description The message id, which the receiver gets as `webhook-id`. */
            id: string;
            /** @description Null: Millrace no longer knows it. */
            eventId: string | null;
            /** @description Null: Millrace no longer knows it. */
            source: string | null;
            tenant: string | null;
            /** @description Null: Millrace no longer knows it. */
            type: string | null;
            key: string | null;
            /** @description Replaces `key` if the key is not text, or is empty. */
            keyBase64?: string;
            /**
             * @description The record has a key and a null value: the key is deleted.
             * @enum {boolean}
             */
            tombstone?: true;
            topic: string;
            partition: number;
            offset: number;
            /**
             * @description `unknown`: Millrace cannot tell. See `reason`.
             * @enum {string}
             */
            state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
            /**
             * @description Why it is in this state. Null: there is nothing to add.
             * @enum {string|null}
             */
            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
            /** @description Those that have begun. Null: that is not known. */
            attempts: number | null;
            /**
             * Format: date-time
             * @description Null: the topic no longer has the event.
             */
            createdAt: string | null;
            /**
             * Format: date-time
             * @description When its newest attempt began.
             */
            startedAt: string | null;
            /** Format: date-time */
            finishedAt: string | null;
            /** Format: date-time */
            nextAttemptAt: string | null;
            /** @description Of the last failed attempt, until one succeeds. */
            error: components["schemas"]["AttemptFaultView"] | null;
            /** @description The payload, while the topic has it. It needs the scope `consume` or `browse`. */
            data?: unknown;
            /** @description Replaces `data` if the payload is binary. */
            data_base64?: string;
            /** @description Not in lists. Null: `event` is null, or the module `webhooks` has not replied. */
            request?: components["schemas"]["RebuiltRequestView"] | null;
            /** @description Not in lists. CloudEvents 1.0, JSON format. Null: the topic no longer has it. */
            event?: {
                [key: string]: unknown;
            } | null;
        };
        DeliveryPageView: {
            data: components["schemas"]["DeliveryView"][];
            nextCursor: string | null;
            /** @description Whether some deliveries could not be read, and may be missing. */
            isPartial: boolean;
        };
        DeadLetterView: {
            id: string;
            /** @description The event contract. */
            contract: string;
            key: string | null;
            origin: {
                topic: string;
                partition: number;
                offset: number;
            };
            errorCode: string;
            errorMessage: string;
            attempts: number;
            /** Format: date-time */
            at: string;
        };
        DeadLetterPageView: {
            data: components["schemas"]["DeadLetterView"][];
            nextCursor: string | null;
        };
        JobView: {
            /** @description The message id. */
            id: string;
            /** @description The event's key. Null: it has none, or `keyBase64`. */
            key: string | null;
            /** @description Replaces `key` if the key is not text, or is empty. */
            keyBase64?: string;
            /**
             * @description The record has a key and a null value: the key is deleted.
             * @enum {boolean}
             */
            tombstone?: true;
            eventId: string;
            source: string;
            /** @description Empty if the job has expired, because its event is gone. */
            type: string;
            tenant: string | null;
            /**
             * Format: date-time
             * @description When it was published.
             */
            createdAt: string | null;
            topic: string;
            partition: number;
            offset: number;
            /** @description As a worker gets it. It needs the scope `consume` or `browse`. */
            data?: unknown;
            /** @description Replaces `data` if that is neither JSON nor text. */
            data_base64?: string;
            /**
             * @description `unknown`: Millrace cannot tell. See `reason`.
             * @enum {string}
             */
            state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
            /**
             * @description Why it is in this state. Null: there is nothing to add.
             * @enum {string|null}
             */
            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
            /** @description Its newest progress. A completed job keeps it for the queue's `resultSeconds`. */
            progress?: unknown;
            /** @description The handler's value, for the queue's `resultSeconds`. */
            result?: unknown;
            /** @description True without a `result`: the handler has returned no value. */
            resultKept: boolean;
            /** @description Not in lists. Send it as `after` to wait for a change. */
            version?: string;
            /** @description The attempts that have begun. Null: unknown. */
            attempts: number | null;
            /** @description The limit that applies: its own, or the queue's. Null: none. */
            maxAttempts: number | null;
            /**
             * Format: date-time
             * @description When its newest attempt began.
             */
            startedAt: string | null;
            /** Format: date-time */
            finishedAt: string | null;
            /**
             * Format: date-time
             * @description When its delay or its backoff ends.
             */
            nextAttemptAt: string | null;
            error: {
                code: string;
                message: string;
            } | null;
            /** @description Why the result of a completed job is missing. */
            resultError?: string;
            /** @description The job of the same key and partition that runs in its place. */
            supersededByOffset?: number;
            /** @description Only for queues, and only for a key without a tenant. */
            debug?: components["schemas"]["DebugInfoView"];
        };
        JobPageView: {
            data: components["schemas"]["JobView"][];
            nextCursor: string | null;
        };
        JobProgressView: {
            /**
             * @description `unknown`: Millrace cannot tell. See `reason`.
             * @enum {string}
             */
            state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
            /**
             * @description Why it is in this state. Null: there is nothing to add.
             * @enum {string|null}
             */
            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
            /** @description Its newest progress. A completed job keeps it for the queue's `resultSeconds`. */
            progress?: unknown;
            /** @description The handler's value, for the queue's `resultSeconds`. */
            result?: unknown;
            /** @description True without a `result`: the handler has returned no value. */
            resultKept: boolean;
            /** @description Not in lists. Send it as `after` to wait for a change. */
            version?: string;
        };
        BatchJobView: {
            id: string;
            uid: string;
            name: string | null;
            topic: string;
            /** @description Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers. */
            allTenants?: boolean | null;
            /** @description Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too. */
            raw?: boolean | null;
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
            /** @description Only its events. */
            tenant: string | null;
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
            /** @description Before the filter. `failed`: left in failed slices. Not for a tenant's key. */
            offsets?: {
                total: number;
                done: number;
                failed: number;
            };
            /** @description Ranges that were gone when the job read them. Slices list them. */
            gaps: {
                count: number;
                /** @description Not for a tenant's key. */
                offsets?: number;
            };
            /** @description Only for an export that decodes: the events in its files that stayed bytes. */
            undecodable?: number;
            /** @description An estimate from the average pace. */
            remainingSeconds: number | null;
            /** @description Null: workers do the job. */
            files: components["schemas"]["FilesView"] | null;
            /** @description The folder of an export. */
            folderUrl: string | null;
            /** @description The reason why an export waits, or a job waits for the schema registry. */
            error: {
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
        BatchJobPageView: {
            data: components["schemas"]["BatchJobView"][];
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
                reason: "expired" | "truncated" | "deleted" | "unreadable" | "withheld";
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
            /** @description How many of them could not be decoded. */
            undecodable?: number;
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
                    /**
                     * @example {
                     *       "status": "alive"
                     *     }
                     */
                    "application/json": {
                        /** @enum {string} */
                        status: "alive";
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                    /**
                     * @example {
                     *       "status": "ready",
                     *       "checks": [
                     *         {
                     *           "name": "kafka",
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                content: {
                    /** @example millrace_ingest_events_total{topic="orders",outcome="stored"} 42 */
                    "text/plain": string;
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    DocumentsController_root: {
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
                    /**
                     * @example {
                     *       "name": "Millrace",
                     *       "message": "The API is under v1/. Send a key as \"Authorization: Bearer mr_…\". The first key is MILLRACE_ADMIN_KEY, or admin.key in the data directory. docs/getting-started/tutorial.md shows the first steps.",
                     *       "links": {
                     *         "openapi": "openapi.json",
                     *         "asyncapi": "asyncapi.json",
                     *         "readiness": "readyz"
                     *       }
                     *     }
                     */
                    "application/json": {
                        name: string;
                        message: string;
                        links: {
                            [key: string]: string;
                        };
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                content: {
                    /**
                     * @example {
                     *       "openapi": "3.1.0",
                     *       "info": {
                     *         "title": "Millrace",
                     *         "version": "1"
                     *       },
                     *       "paths": {}
                     *     }
                     */
                    "application/json": {
                        [key: string]: unknown;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                content: {
                    /**
                     * @example {
                     *       "asyncapi": "3.0.0",
                     *       "info": {
                     *         "title": "Millrace",
                     *         "version": "1"
                     *       },
                     *       "channels": {}
                     *     }
                     */
                    "application/json": {
                        [key: string]: unknown;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SessionController_read: {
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
                    /**
                     * @example {
                     *       "keyId": "support",
                     *       "scopes": [
                     *         "consume",
                     *         "manage"
                     *       ],
                     *       "tenant": "acme",
                     *       "topics": [
                     *         "orders"
                     *       ],
                     *       "subscriptions": null,
                     *       "expiresAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SessionView"];
                };
            };
            /** @description The request has no valid session. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SessionController_start: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "expiresInSeconds": 3600
                 *     }
                 */
                "application/json": components["schemas"]["SessionBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "keyId": "support",
                     *       "scopes": [
                     *         "consume",
                     *         "manage"
                     *       ],
                     *       "tenant": "acme",
                     *       "topics": [
                     *         "orders"
                     *       ],
                     *       "subscriptions": null,
                     *       "expiresAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SessionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SessionController_end: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    EncryptionController_read: {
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
                    /**
                     * @example {
                     *       "stage": "waiting",
                     *       "message": "All stored data has the key 5f0c7a1e9b3d2c48. The old key must stay for receipts, read tokens and sessions: run \"millrace encryption reencrypt\" again after 2026-03-02T21:30:00.000Z, or end them with --now.",
                     *       "key": "5f0c7a1e9b3d2c48",
                     *       "formerKeys": [
                     *         "c2d94e6b07a1f835"
                     *       ],
                     *       "signaturesEndAt": "2026-03-02T21:30:00.000Z",
                     *       "processes": [
                     *         {
                     *           "host": "millrace-1",
                     *           "pid": 7,
                     *           "modules": [
                     *             "access"
                     *           ],
                     *           "keys": [
                     *             "5f0c7a1e9b3d2c48",
                     *             "c2d94e6b07a1f835"
                     *           ]
                     *         }
                     *       ],
                     *       "modules": [
                     *         {
                     *           "module": "access",
                     *           "remaining": 0,
                     *           "unreadable": 0
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["EncryptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    EncryptionController_reencrypt: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "now": false
                 *     }
                 */
                "application/json": components["schemas"]["ReencryptBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "stage": "waiting",
                     *       "message": "All stored data has the key 5f0c7a1e9b3d2c48. The old key must stay for receipts, read tokens and sessions: run \"millrace encryption reencrypt\" again after 2026-03-02T21:30:00.000Z, or end them with --now.",
                     *       "key": "5f0c7a1e9b3d2c48",
                     *       "formerKeys": [
                     *         "c2d94e6b07a1f835"
                     *       ],
                     *       "signaturesEndAt": "2026-03-02T21:30:00.000Z",
                     *       "processes": [
                     *         {
                     *           "host": "millrace-1",
                     *           "pid": 7,
                     *           "modules": [
                     *             "access"
                     *           ],
                     *           "keys": [
                     *             "5f0c7a1e9b3d2c48",
                     *             "c2d94e6b07a1f835"
                     *           ]
                     *         }
                     *       ],
                     *       "modules": [
                     *         {
                     *           "module": "access",
                     *           "remaining": 0,
                     *           "unreadable": 0
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["EncryptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "id": "shop",
                     *           "scopes": [
                     *             "publish"
                     *           ],
                     *           "topics": [
                     *             "orders"
                     *           ],
                     *           "subscriptions": null,
                     *           "publishTopics": null,
                     *           "tenant": null,
                     *           "sqs": false,
                     *           "status": "active",
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "createdBy": "ada@example.com",
                     *           "expiresAt": null,
                     *           "lastUsedAt": "2026-03-02T09:30:30.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["KeyPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /**
                 * @example {
                 *       "id": "shop",
                 *       "scopes": [
                 *         "publish"
                 *       ],
                 *       "topics": [
                 *         "orders"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["CreateKeyBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "shop",
                     *       "scopes": [
                     *         "publish"
                     *       ],
                     *       "topics": [
                     *         "orders"
                     *       ],
                     *       "subscriptions": null,
                     *       "publishTopics": null,
                     *       "tenant": null,
                     *       "sqs": false,
                     *       "status": "active",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "createdBy": "ada@example.com",
                     *       "expiresAt": null,
                     *       "lastUsedAt": null,
                     *       "key": "mr_…"
                     *     }
                     */
                    "application/json": components["schemas"]["CreatedKeyView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example shop */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "shop",
                     *       "scopes": [
                     *         "publish"
                     *       ],
                     *       "topics": [
                     *         "orders"
                     *       ],
                     *       "subscriptions": null,
                     *       "publishTopics": null,
                     *       "tenant": null,
                     *       "sqs": false,
                     *       "status": "active",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "createdBy": "ada@example.com",
                     *       "expiresAt": null,
                     *       "lastUsedAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["KeyView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example shop */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PeopleController_list: {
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "person:5d41402abc4b2a76b9719d911017c592",
                     *           "name": "ada@example.com",
                     *           "role": "support",
                     *           "topics": null,
                     *           "signedInAt": "2026-03-02T09:30:00.000Z",
                     *           "expiresAt": "2026-03-02T09:30:30.000Z",
                     *           "lastUsedAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["PersonPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PeopleController_end: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example person:5d41402abc4b2a76b9719d911017c592 */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalLinksController_create: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example acme */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "branding": {
                 *         "name": "Parcelly",
                 *         "logoUrl": "https://app.example/logo.svg",
                 *         "color": "#5b3df5"
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["PortalLinkBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "url": "https://webhooks.example/portal/#code=mpc_…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalLinkView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalLinksController_exchange: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "code": "mpc_…"
                 *     }
                 */
                "application/json": components["schemas"]["PortalSessionBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "token": "mpt_…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z",
                     *       "readOnly": false,
                     *       "tenant": {
                     *         "id": "acme",
                     *         "name": "Acme"
                     *       },
                     *       "branding": {
                     *         "name": "Parcelly",
                     *         "logoUrl": "https://app.example/logo.svg",
                     *         "color": "#5b3df5"
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["PortalSessionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    RestoreController_list: {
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
                    /**
                     * @example {
                     *       "keys": [
                     *         {
                     *           "id": "shop",
                     *           "tenant": null
                     *         }
                     *       ],
                     *       "subscriptions": [
                     *         {
                     *           "id": "acme-orders",
                     *           "tenant": "acme"
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["RestoreView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    RestoreController_confirm: {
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
                    /**
                     * @example {
                     *       "keys": [
                     *         {
                     *           "id": "shop",
                     *           "tenant": null
                     *         }
                     *       ],
                     *       "subscriptions": [
                     *         {
                     *           "id": "acme-orders",
                     *           "tenant": "acme"
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["RestoreView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SignInController_read: {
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
                    /**
                     * @example {
                     *       "url": "https://millrace.example/console/sign-in"
                     *     }
                     */
                    "application/json": {
                        url: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SignInController_start: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "next": "/topics"
                 *     }
                 */
                "application/json": components["schemas"]["StartSignInBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "url": "https://id.example/authorize?state=…"
                     *     }
                     */
                    "application/json": {
                        url: string;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SignInController_finish: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "query": "?code=…&state=…"
                 *     }
                 */
                "application/json": components["schemas"]["FinishSignInBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "next": "/topics"
                     *     }
                     */
                    "application/json": {
                        next: string;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SignInController_check: {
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
                    /**
                     * @example {
                     *       "ok": false,
                     *       "detail": "The provider rejects the client's id or secret."
                     *     }
                     */
                    "application/json": {
                        ok: boolean;
                        detail: string;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TenantsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description The beginning of the id or the name, in any case. */
                prefix?: string;
                status?: "active" | "deleting" | "deleted";
                /** @description Default: id. `health` puts the worst first. */
                sort?: "id" | "health";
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "id": "acme",
                     *           "status": "active",
                     *           "name": "Acme Inc.",
                     *           "metadata": {
                     *             "plan": "team"
                     *           },
                     *           "limits": {
                     *             "endpoints": 5,
                     *             "eventsPerSecond": 100
                     *           },
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "health": {
                     *             "state": "failing",
                     *             "endpoints": 2,
                     *             "subscriptions": {
                     *               "healthy": 1,
                     *               "behind": 0,
                     *               "failing": 1,
                     *               "stalled": 0,
                     *               "paused": 0,
                     *               "disabled": 0
                     *             }
                     *           },
                     *           "deadLetters": 0,
                     *           "activity": {
                     *             "lastPublishedAt": "2026-03-02T09:30:30.000Z",
                     *             "lastDeliveredAt": "2026-03-02T09:30:30.000Z"
                     *           },
                     *           "unavailable": []
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["TenantDetailsPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TenantsController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example acme */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "acme",
                     *       "status": "active",
                     *       "name": "Acme Inc.",
                     *       "metadata": {
                     *         "plan": "team"
                     *       },
                     *       "limits": {
                     *         "endpoints": 5,
                     *         "eventsPerSecond": 100
                     *       },
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "failing",
                     *         "endpoints": 2,
                     *         "subscriptions": {
                     *           "healthy": 1,
                     *           "behind": 0,
                     *           "failing": 1,
                     *           "stalled": 0,
                     *           "paused": 0,
                     *           "disabled": 0
                     *         }
                     *       },
                     *       "deadLetters": 0,
                     *       "activity": {
                     *         "lastPublishedAt": "2026-03-02T09:30:30.000Z",
                     *         "lastDeliveredAt": "2026-03-02T09:30:30.000Z"
                     *       },
                     *       "unavailable": []
                     *     }
                     */
                    "application/json": components["schemas"]["TenantDetailsView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TenantsController_put: {
        parameters: {
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example acme */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "name": "Acme Inc.",
                 *       "metadata": {
                 *         "plan": "team"
                 *       },
                 *       "limits": {
                 *         "endpoints": 5,
                 *         "eventsPerSecond": 100
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["TenantBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "acme",
                     *       "status": "active",
                     *       "name": "Acme Inc.",
                     *       "metadata": {
                     *         "plan": "team"
                     *       },
                     *       "limits": {
                     *         "endpoints": 5,
                     *         "eventsPerSecond": 100
                     *       },
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["TenantView"];
                };
            };
            /** @description Registered. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "acme",
                     *       "status": "active",
                     *       "name": "Acme Inc.",
                     *       "metadata": {
                     *         "plan": "team"
                     *       },
                     *       "limits": {
                     *         "endpoints": 5,
                     *         "eventsPerSecond": 100
                     *       },
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["TenantView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TenantDeletionController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example acme */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "tenant": "acme",
                     *       "tenantUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "status": "running",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null,
                     *       "modules": [
                     *         {
                     *           "module": "access",
                     *           "status": "done",
                     *           "deleted": 2,
                     *           "error": null
                     *         },
                     *         {
                     *           "module": "subscriptions",
                     *           "status": "running",
                     *           "deleted": 0,
                     *           "error": null
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["TenantDeletionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TenantDeletionController_read: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example acme */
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
                    /**
                     * @example {
                     *       "tenant": "acme",
                     *       "tenantUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "status": "running",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null,
                     *       "modules": [
                     *         {
                     *           "module": "access",
                     *           "status": "done",
                     *           "deleted": 2,
                     *           "error": null
                     *         },
                     *         {
                     *           "module": "subscriptions",
                     *           "status": "running",
                     *           "deleted": 0,
                     *           "error": null
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["TenantDeletionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TenantDeletionController_release: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example acme */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "force": false
                 *     }
                 */
                "application/json": components["schemas"]["ReleaseTenantBody"];
            };
        };
        responses: {
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @description Only topics with this text in their name, in any case. */
                q?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "name": "orders",
                     *           "status": "active",
                     *           "managed": true,
                     *           "kafkaTopicId": "5b0e7c1a-92d4-4f63-8a17-c3e94d20b6f8",
                     *           "partitions": 4,
                     *           "retentionSeconds": 604800,
                     *           "checkSchemas": true,
                     *           "enforceSchemas": false,
                     *           "requireSchemas": false,
                     *           "requireTenant": false,
                     *           "openToTenants": false,
                     *           "portal": false,
                     *           "customerTransform": null,
                     *           "decode": "none",
                     *           "cloudEventsHeaders": "check",
                     *           "copiedHeaders": null,
                     *           "tenantFrom": null,
                     *           "typeFrom": null,
                     *           "replicationFactor": 1,
                     *           "retentionBytes": -1,
                     *           "maxEventBytes": 1000000,
                     *           "deduplicationSeconds": 0,
                     *           "createdAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["TopicPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example orders */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "orders",
                     *       "status": "active",
                     *       "managed": true,
                     *       "kafkaTopicId": "5b0e7c1a-92d4-4f63-8a17-c3e94d20b6f8",
                     *       "partitions": 4,
                     *       "retentionSeconds": 604800,
                     *       "checkSchemas": true,
                     *       "enforceSchemas": false,
                     *       "requireSchemas": false,
                     *       "requireTenant": false,
                     *       "openToTenants": false,
                     *       "portal": false,
                     *       "customerTransform": null,
                     *       "decode": "none",
                     *       "cloudEventsHeaders": "check",
                     *       "copiedHeaders": null,
                     *       "tenantFrom": null,
                     *       "typeFrom": null,
                     *       "replicationFactor": 1,
                     *       "retentionBytes": -1,
                     *       "maxEventBytes": 1000000,
                     *       "deduplicationSeconds": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["TopicView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
                /** @description True: fail instead of creating a topic that Kafka lacks. False: fail instead of adopting a topic that Kafka has. Omitted: create or adopt it. */
                adopt?: boolean;
                /** @description A new topic without `partitions` gets the broker's default, as if a producer had created it. */
                brokerPartitions?: boolean;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "partitions": 4,
                 *       "retentionSeconds": 604800,
                 *       "checkSchemas": true
                 *     }
                 */
                "application/json": components["schemas"]["TopicBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "orders",
                     *       "status": "active",
                     *       "managed": true,
                     *       "kafkaTopicId": "5b0e7c1a-92d4-4f63-8a17-c3e94d20b6f8",
                     *       "partitions": 4,
                     *       "retentionSeconds": 604800,
                     *       "checkSchemas": true,
                     *       "enforceSchemas": false,
                     *       "requireSchemas": false,
                     *       "requireTenant": false,
                     *       "openToTenants": false,
                     *       "portal": false,
                     *       "customerTransform": null,
                     *       "decode": "none",
                     *       "cloudEventsHeaders": "check",
                     *       "copiedHeaders": null,
                     *       "tenantFrom": null,
                     *       "typeFrom": null,
                     *       "replicationFactor": 1,
                     *       "retentionBytes": -1,
                     *       "maxEventBytes": 1000000,
                     *       "deduplicationSeconds": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["TopicView"];
                };
            };
            /** @description The topic was created or adopted. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "orders",
                     *       "status": "active",
                     *       "managed": true,
                     *       "kafkaTopicId": "5b0e7c1a-92d4-4f63-8a17-c3e94d20b6f8",
                     *       "partitions": 4,
                     *       "retentionSeconds": 604800,
                     *       "checkSchemas": true,
                     *       "enforceSchemas": false,
                     *       "requireSchemas": false,
                     *       "requireTenant": false,
                     *       "openToTenants": false,
                     *       "portal": false,
                     *       "customerTransform": null,
                     *       "decode": "none",
                     *       "cloudEventsHeaders": "check",
                     *       "copiedHeaders": null,
                     *       "tenantFrom": null,
                     *       "typeFrom": null,
                     *       "replicationFactor": 1,
                     *       "retentionBytes": -1,
                     *       "maxEventBytes": 1000000,
                     *       "deduplicationSeconds": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["TopicView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @description Confirms that its schedules and scheduled events are deleted, and that the sources and queues which publish to it break. */
                force?: boolean;
            };
            header?: never;
            path: {
                /** @example orders */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TopicsController_offsets: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example orders */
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
                    /**
                     * @example {
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "fromOffset": 0,
                     *           "toOffset": 42
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        partitions: {
                            partition: number;
                            /** @description The first offset that Kafka still has. */
                            fromOffset: number;
                            /** @description The offset after the last one that can be read. */
                            toOffset: number;
                        }[];
                        /** @description Partitions without a leader. `partitions` lacks them. */
                        offlinePartitions?: number[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    AdoptableTopicsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only topics with this text in their name, in any case. */
                q?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "name": "shop.public.orders"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": {
                        data: {
                            name: string;
                        }[];
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example orders */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "type": "order.created",
                     *           "newestVersion": 1,
                     *           "compatibility": "BACKWARD_LENIENT",
                     *           "description": "A customer has placed an order.",
                     *           "deprecated": false,
                     *           "exampleCount": 1
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaSummaryPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example orders */
                topic: string;
                /** @example order.created */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "newestVersion": 1,
                     *       "compatibility": "BACKWARD_LENIENT",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "exampleCount": 1,
                     *       "topic": "orders",
                     *       "version": 1,
                     *       "schema": {
                     *         "type": "object",
                     *         "required": [
                     *           "total"
                     *         ],
                     *         "properties": {
                     *           "total": {
                     *             "type": "number"
                     *           }
                     *         }
                     *       },
                     *       "examples": [
                     *         {
                     *           "total": 42
                     *         }
                     *       ],
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "checking": "check",
                     *       "notice": "Millrace rejects no events, and counts faults …"
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example order.created */
                type: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "description": "A customer has placed an order.",
                 *       "schema": {
                 *         "type": "object",
                 *         "required": [
                 *           "total"
                 *         ],
                 *         "properties": {
                 *           "total": {
                 *             "type": "number"
                 *           }
                 *         }
                 *       },
                 *       "compatibility": "BACKWARD_LENIENT",
                 *       "examples": [
                 *         {
                 *           "total": 42
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["SchemaBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "newestVersion": 1,
                     *       "compatibility": "BACKWARD_LENIENT",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "exampleCount": 1,
                     *       "topic": "orders",
                     *       "version": 1,
                     *       "schema": {
                     *         "type": "object",
                     *         "required": [
                     *           "total"
                     *         ],
                     *         "properties": {
                     *           "total": {
                     *             "type": "number"
                     *           }
                     *         }
                     *       },
                     *       "examples": [
                     *         {
                     *           "total": 42
                     *         }
                     *       ],
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "checking": "check",
                     *       "notice": "Millrace rejects no events, and counts faults …"
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description The type or the version is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "newestVersion": 1,
                     *       "compatibility": "BACKWARD_LENIENT",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "exampleCount": 1,
                     *       "topic": "orders",
                     *       "version": 1,
                     *       "schema": {
                     *         "type": "object",
                     *         "required": [
                     *           "total"
                     *         ],
                     *         "properties": {
                     *           "total": {
                     *             "type": "number"
                     *           }
                     *         }
                     *       },
                     *       "examples": [
                     *         {
                     *           "total": 42
                     *         }
                     *       ],
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "checking": "check",
                     *       "notice": "Millrace rejects no events, and counts faults …"
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchemasController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example order.created */
                type: string;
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example orders */
                topic: string;
                /** @example order.created */
                type: string;
                /** @example 1 */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "newestVersion": 1,
                     *       "compatibility": "BACKWARD_LENIENT",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "exampleCount": 1,
                     *       "topic": "orders",
                     *       "version": 1,
                     *       "schema": {
                     *         "type": "object",
                     *         "required": [
                     *           "total"
                     *         ],
                     *         "properties": {
                     *           "total": {
                     *             "type": "number"
                     *           }
                     *         }
                     *       },
                     *       "examples": [
                     *         {
                     *           "total": 42
                     *         }
                     *       ],
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "checking": "check",
                     *       "notice": "Millrace rejects no events, and counts faults …"
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example order.created */
                type: string;
                /** @example 1 */
                version: number;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "schema": {
                 *         "type": "object",
                 *         "required": [
                 *           "total"
                 *         ],
                 *         "properties": {
                 *           "total": {
                 *             "type": "number"
                 *           }
                 *         }
                 *       },
                 *       "compatibility": "BACKWARD_LENIENT"
                 *     }
                 */
                "application/json": components["schemas"]["SchemaBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "newestVersion": 1,
                     *       "compatibility": "BACKWARD_LENIENT",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "exampleCount": 1,
                     *       "topic": "orders",
                     *       "version": 1,
                     *       "schema": {
                     *         "type": "object",
                     *         "required": [
                     *           "total"
                     *         ],
                     *         "properties": {
                     *           "total": {
                     *             "type": "number"
                     *           }
                     *         }
                     *       },
                     *       "examples": [
                     *         {
                     *           "total": 42
                     *         }
                     *       ],
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "checking": "check",
                     *       "notice": "Millrace rejects no events, and counts faults …"
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description A new version was created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "newestVersion": 1,
                     *       "compatibility": "BACKWARD_LENIENT",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "exampleCount": 1,
                     *       "topic": "orders",
                     *       "version": 1,
                     *       "schema": {
                     *         "type": "object",
                     *         "required": [
                     *           "total"
                     *         ],
                     *         "properties": {
                     *           "total": {
                     *             "type": "number"
                     *           }
                     *         }
                     *       },
                     *       "examples": [
                     *         {
                     *           "total": 42
                     *         }
                     *       ],
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "checking": "check",
                     *       "notice": "Millrace rejects no events, and counts faults …"
                     *     }
                     */
                    "application/json": components["schemas"]["SchemaView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ExamplesController_send: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example shop-hook */
                id: string;
                /** @example order.created */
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
                    /**
                     * @example {
                     *       "delivered": true,
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "status": 204,
                     *       "durationMs": 38,
                     *       "error": null
                     *     }
                     */
                    "application/json": components["schemas"]["TestDeliveryView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalCatalogueController_list: {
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "type": "order.created",
                     *           "description": "A customer has placed an order.",
                     *           "deprecated": false,
                     *           "hasExample": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEventTypesView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalCatalogueController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example order.created */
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
                    /**
                     * @example {
                     *       "type": "order.created",
                     *       "description": "A customer has placed an order.",
                     *       "deprecated": false,
                     *       "hasExample": true,
                     *       "schema": {
                     *         "type": "object"
                     *       },
                     *       "examples": [
                     *         {
                     *           "orderId": "1042",
                     *           "total": 59.9
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEventTypeView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalCatalogueController_test: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
                id: string;
                /** @example order.created */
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
                    /**
                     * @example {
                     *       "delivered": true,
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "responseStatus": 204,
                     *       "durationMs": 38,
                     *       "error": null
                     *     }
                     */
                    "application/json": components["schemas"]["PortalTestView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchemaFaultsController_list: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example orders */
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
                    /**
                     * @example {
                     *       "checking": "check",
                     *       "health": {
                     *         "state": "healthy",
                     *         "message": null,
                     *         "isSample": false
                     *       },
                     *       "faults": [
                     *         {
                     *           "type": "order.created",
                     *           "tenant": null,
                     *           "reason": "mismatch",
                     *           "count": 3,
                     *           "firstAt": "2026-03-02T09:30:00.000Z",
                     *           "lastAt": "2026-03-02T09:30:30.000Z",
                     *           "detail": "The data does not match the schema of type \"order.created\": /total must be number.",
                     *           "partition": 0,
                     *           "offset": 17
                     *         }
                     *       ],
                     *       "rejected": []
                     *     }
                     */
                    "application/json": {
                        /**
                         * @description `off`: nothing is counted now.
                         * @enum {string}
                         */
                        checking: "off" | "check" | "enforce" | "require";
                        health: {
                            /**
                             * @description `faulty`: a fault or a rejection in the last hour.
                             * @enum {string}
                             */
                            state: "healthy" | "faulty";
                            /** @description The last one in words. */
                            message: string | null;
                            /** @description Whether some of the Kafka producers' records were not checked. */
                            isSample: boolean;
                        };
                        faults: {
                            type: string;
                            tenant: string | null;
                            count: number;
                            /** Format: date-time */
                            firstAt: string;
                            /** Format: date-time */
                            lastAt: string;
                            /** @description The first fault of the last event. */
                            detail: string;
                            /** @enum {string} */
                            reason: "mismatch" | "missing" | "unusable";
                            /** @description Of the last event. */
                            partition: number;
                            /** @description Of the last event. */
                            offset: number;
                        }[];
                        /** @description Events that a schema has rejected, such as an outbox's. Each attempt counts. */
                        rejected: {
                            type: string;
                            tenant: string | null;
                            count: number;
                            /** Format: date-time */
                            firstAt: string;
                            /** Format: date-time */
                            lastAt: string;
                            /** @description The first fault of the last event. */
                            detail: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ScheduledEventsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only this tenant's events. */
                tenant?: string;
                /** @description `waiting` includes `publishing`. */
                status?: "waiting" | "failed";
            };
            header?: never;
            path: {
                /** @example orders */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "order-1042",
                     *           "source": "/shop",
                     *           "type": "order.created",
                     *           "key": "1042",
                     *           "tenant": null,
                     *           "topic": "orders",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "status": "waiting",
                     *           "error": null,
                     *           "publishAt": "2026-03-09T09:30:00.000Z",
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "keyId": "checkout"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduledEventPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    scheduleEvents: {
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
                /** @description Plain JSON only: when the event happened, in RFC 3339. Default: the time of receipt. */
                time?: string;
                /** @description Plain JSON only: the owner of the event. Default: the key's tenant, if it has one. */
                tenant?: string;
                /** @description The events of a batch fail alone: the response has an `error` for each refused one. Not with `Idempotency-Key`. */
                partial?: boolean;
                /** @description At most ten years ahead. A time in the past means now, but a change refuses one that is over five minutes old. */
                publishAt?: string;
                /**
                 * @description From now.
                 * @example 604800
                 */
                delaySeconds?: number;
                /** @description Take the place of the event with the same id, also if that has been published. Only an idempotency key makes a repeat harmless. */
                replace?: boolean;
            };
            header?: {
                /** @description For 24 hours, a request with the same key, topic and tenant stores nothing, and gets the first response with `duplicate`. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @example orders */
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "specversion": "1.0",
                 *       "id": "order-1042",
                 *       "source": "/shop",
                 *       "type": "order.created",
                 *       "time": "2026-03-02T09:30:00.000Z",
                 *       "partitionkey": "1042",
                 *       "data": {
                 *         "orderId": "1042",
                 *         "total": 59.9
                 *       }
                 *     }
                 */
                "application/cloudevents+json": Record<string, unknown>;
                /**
                 * @example [
                 *       {
                 *         "specversion": "1.0",
                 *         "id": "order-1042",
                 *         "source": "/shop",
                 *         "type": "order.created",
                 *         "time": "2026-03-02T09:30:00.000Z",
                 *         "partitionkey": "1042",
                 *         "data": {
                 *           "orderId": "1042",
                 *           "total": 59.9
                 *         }
                 *       }
                 *     ]
                 */
                "application/cloudevents-batch+json": Record<string, unknown>[];
                /**
                 * @example {
                 *       "orderId": "1042",
                 *       "total": 59.9
                 *     }
                 */
                "application/json": unknown;
                /** @example Any bytes, with the attributes in ce- headers. */
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description Scheduled. For a batch, a list in the order of the request. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "order-1042",
                     *       "source": "/shop",
                     *       "type": "order.created",
                     *       "key": "1042",
                     *       "tenant": null,
                     *       "topic": "orders",
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "status": "waiting",
                     *       "error": null,
                     *       "publishAt": "2026-03-09T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "keyId": "checkout"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduledEventView"] | {
                        events: (components["schemas"]["ScheduledEventView"] | {
                            /** @description RFC 9457 problem details. Some codes have additional members. */
                            error: {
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
                        })[];
                    };
                };
            };
            /** @description The event, the time or the request is invalid. */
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
            /** @description Another scheduled event has the id, or the tenant has too many or is deleted. */
            409: {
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
            /** @description An idempotency key was used with other content or another time. */
            422: {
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
            /** @description Postgres or Kafka is not available. Send the same request again. */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ScheduledEventsController_get: {
        parameters: {
            query?: {
                /** @description The event's tenant, if it has one. Default: the key's tenant. */
                tenant?: string;
                /** @description The event's source. Needed only if several sources use the id. */
                source?: string;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example order-1042 */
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
                    /**
                     * @example {
                     *       "id": "order-1042",
                     *       "source": "/shop",
                     *       "type": "order.created",
                     *       "key": "1042",
                     *       "tenant": null,
                     *       "topic": "orders",
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "status": "waiting",
                     *       "error": null,
                     *       "publishAt": "2026-03-09T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "keyId": "checkout",
                     *       "event": {
                     *         "specversion": "1.0",
                     *         "id": "order-1042",
                     *         "source": "/shop",
                     *         "type": "order.created",
                     *         "time": "2026-03-02T09:30:00.000Z",
                     *         "partitionkey": "1042",
                     *         "data": {
                     *           "orderId": "1042",
                     *           "total": 59.9
                     *         }
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduledEventView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ScheduledEventsController_cancel: {
        parameters: {
            query?: {
                /** @description The event's tenant, if it has one. Default: the key's tenant. */
                tenant?: string;
                /** @description The event's source. Needed only if several sources use the id. */
                source?: string;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example order-1042 */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ScheduledEventsController_reschedule: {
        parameters: {
            query?: {
                /** @description The event's tenant, if it has one. Default: the key's tenant. */
                tenant?: string;
                /** @description The event's source. Needed only if several sources use the id. */
                source?: string;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example order-1042 */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "publishAt": "2026-03-09T09:30:00.000Z"
                 *     }
                 */
                "application/json": components["schemas"]["RescheduleBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "order-1042",
                     *       "source": "/shop",
                     *       "type": "order.created",
                     *       "key": "1042",
                     *       "tenant": null,
                     *       "topic": "orders",
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "status": "waiting",
                     *       "error": null,
                     *       "publishAt": "2026-03-09T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "keyId": "checkout"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduledEventView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchedulesController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only the schedules of this topic. */
                topic?: string;
                /** @description Only the schedules of this tenant. */
                tenant?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "daily-report",
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "tenant": null,
                     *           "cron": "0 9 * * MON-FRI",
                     *           "timezone": "Europe/Berlin",
                     *           "topic": "orders",
                     *           "event": {
                     *             "type": "report.due",
                     *             "data": {
                     *               "report": "sales"
                     *             }
                     *           },
                     *           "missed": "latest",
                     *           "status": "active",
                     *           "nextRuns": [
                     *             "2026-03-03T08:00:00.000Z",
                     *             "2026-03-04T08:00:00.000Z",
                     *             "2026-03-05T08:00:00.000Z",
                     *             "2026-03-06T08:00:00.000Z",
                     *             "2026-03-09T08:00:00.000Z"
                     *           ],
                     *           "lastRun": null,
                     *           "lastSkipped": null,
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "updatedAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["SchedulePageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchedulesController_read: {
        parameters: {
            query?: {
                /** @description Each tenant has its own ids. Default: the key's tenant, or none. */
                tenant?: string;
            };
            header?: never;
            path: {
                /** @example daily-report */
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
                    /**
                     * @example {
                     *       "id": "daily-report",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "tenant": null,
                     *       "cron": "0 9 * * MON-FRI",
                     *       "timezone": "Europe/Berlin",
                     *       "topic": "orders",
                     *       "event": {
                     *         "type": "report.due",
                     *         "data": {
                     *           "report": "sales"
                     *         }
                     *       },
                     *       "missed": "latest",
                     *       "status": "active",
                     *       "nextRuns": [
                     *         "2026-03-03T08:00:00.000Z",
                     *         "2026-03-04T08:00:00.000Z",
                     *         "2026-03-05T08:00:00.000Z",
                     *         "2026-03-06T08:00:00.000Z",
                     *         "2026-03-09T08:00:00.000Z"
                     *       ],
                     *       "lastRun": null,
                     *       "lastSkipped": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "updatedAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduleView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchedulesController_put: {
        parameters: {
            query?: {
                /** @description Each tenant has its own ids. Default: the key's tenant, or none. */
                tenant?: string;
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example daily-report */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "cron": "0 9 * * MON-FRI",
                 *       "timezone": "Europe/Berlin",
                 *       "topic": "orders",
                 *       "event": {
                 *         "type": "report.due",
                 *         "data": {
                 *           "report": "sales"
                 *         }
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["ScheduleBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "daily-report",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "tenant": null,
                     *       "cron": "0 9 * * MON-FRI",
                     *       "timezone": "Europe/Berlin",
                     *       "topic": "orders",
                     *       "event": {
                     *         "type": "report.due",
                     *         "data": {
                     *           "report": "sales"
                     *         }
                     *       },
                     *       "missed": "latest",
                     *       "status": "active",
                     *       "nextRuns": [
                     *         "2026-03-03T08:00:00.000Z",
                     *         "2026-03-04T08:00:00.000Z",
                     *         "2026-03-05T08:00:00.000Z",
                     *         "2026-03-06T08:00:00.000Z",
                     *         "2026-03-09T08:00:00.000Z"
                     *       ],
                     *       "lastRun": null,
                     *       "lastSkipped": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "updatedAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduleView"];
                };
            };
            /** @description The schedule was created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "daily-report",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "tenant": null,
                     *       "cron": "0 9 * * MON-FRI",
                     *       "timezone": "Europe/Berlin",
                     *       "topic": "orders",
                     *       "event": {
                     *         "type": "report.due",
                     *         "data": {
                     *           "report": "sales"
                     *         }
                     *       },
                     *       "missed": "latest",
                     *       "status": "active",
                     *       "nextRuns": [
                     *         "2026-03-03T08:00:00.000Z",
                     *         "2026-03-04T08:00:00.000Z",
                     *         "2026-03-05T08:00:00.000Z",
                     *         "2026-03-06T08:00:00.000Z",
                     *         "2026-03-09T08:00:00.000Z"
                     *       ],
                     *       "lastRun": null,
                     *       "lastSkipped": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "updatedAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduleView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchedulesController_delete: {
        parameters: {
            query?: {
                /** @description Each tenant has its own ids. Default: the key's tenant, or none. */
                tenant?: string;
            };
            header?: never;
            path: {
                /** @example daily-report */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchedulesController_pause: {
        parameters: {
            query?: {
                /** @description Each tenant has its own ids. Default: the key's tenant, or none. */
                tenant?: string;
            };
            header?: never;
            path: {
                /** @example daily-report */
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
                    /**
                     * @example {
                     *       "id": "daily-report",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "tenant": null,
                     *       "cron": "0 9 * * MON-FRI",
                     *       "timezone": "Europe/Berlin",
                     *       "topic": "orders",
                     *       "event": {
                     *         "type": "report.due",
                     *         "data": {
                     *           "report": "sales"
                     *         }
                     *       },
                     *       "missed": "latest",
                     *       "status": "paused",
                     *       "nextRuns": [],
                     *       "lastRun": null,
                     *       "lastSkipped": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "updatedAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduleView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SchedulesController_resume: {
        parameters: {
            query?: {
                /** @description Each tenant has its own ids. Default: the key's tenant, or none. */
                tenant?: string;
            };
            header?: never;
            path: {
                /** @example daily-report */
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
                    /**
                     * @example {
                     *       "id": "daily-report",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "tenant": null,
                     *       "cron": "0 9 * * MON-FRI",
                     *       "timezone": "Europe/Berlin",
                     *       "topic": "orders",
                     *       "event": {
                     *         "type": "report.due",
                     *         "data": {
                     *           "report": "sales"
                     *         }
                     *       },
                     *       "missed": "latest",
                     *       "status": "active",
                     *       "nextRuns": [
                     *         "2026-03-03T08:00:00.000Z",
                     *         "2026-03-04T08:00:00.000Z",
                     *         "2026-03-05T08:00:00.000Z",
                     *         "2026-03-06T08:00:00.000Z",
                     *         "2026-03-09T08:00:00.000Z"
                     *       ],
                     *       "lastRun": null,
                     *       "lastSkipped": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "updatedAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ScheduleView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SourcesController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only the sources of this topic. */
                topic?: string;
                /** @description Only the sources of this tenant. */
                tenant?: string;
                /** @description Default: id. `health` puts the worst first. */
                sort?: "id" | "health";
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "id": "stripe",
                     *           "name": null,
                     *           "url": "https://events.example.com/in/stripe",
                     *           "topic": "payments",
                     *           "tenant": null,
                     *           "provider": "stripe",
                     *           "secretCount": 1,
                     *           "maxBodyBytes": 960000,
                     *           "timeoutSeconds": 10,
                     *           "maxRequestsPerSecond": 1000,
                     *           "health": {
                     *             "state": "healthy",
                     *             "reason": null,
                     *             "message": null,
                     *             "since": "2026-03-02T09:30:30.000Z"
                     *           },
                     *           "lastAcceptedAt": "2026-03-02T09:30:30.000Z",
                     *           "lastRefusedAt": "2026-03-02T09:30:00.000Z",
                     *           "refused": {
                     *             "signature-mismatch": 1
                     *           },
                     *           "notFound": {},
                     *           "createdAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["SourcePageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SourcesController_create: {
        parameters: {
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "topic": "payments",
                 *       "provider": "stripe",
                 *       "secrets": [
                 *         "whsec_example"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["CreateSourceBody"];
            };
        };
        responses: {
            /** @description With `dryRun`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "stripe",
                     *       "name": null,
                     *       "url": "https://events.example.com/in/stripe",
                     *       "topic": "payments",
                     *       "tenant": null,
                     *       "provider": "stripe",
                     *       "secretCount": 1,
                     *       "maxBodyBytes": 960000,
                     *       "timeoutSeconds": 10,
                     *       "maxRequestsPerSecond": 1000,
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:30.000Z"
                     *       },
                     *       "lastAcceptedAt": "2026-03-02T09:30:30.000Z",
                     *       "lastRefusedAt": "2026-03-02T09:30:00.000Z",
                     *       "refused": {
                     *         "signature-mismatch": 1
                     *       },
                     *       "notFound": {},
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SourceView"];
                };
            };
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "stripe",
                     *       "name": null,
                     *       "url": "https://events.example.com/in/stripe",
                     *       "topic": "payments",
                     *       "tenant": null,
                     *       "provider": "stripe",
                     *       "secretCount": 1,
                     *       "maxBodyBytes": 960000,
                     *       "timeoutSeconds": 10,
                     *       "maxRequestsPerSecond": 1000,
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:30.000Z"
                     *       },
                     *       "lastAcceptedAt": "2026-03-02T09:30:30.000Z",
                     *       "lastRefusedAt": "2026-03-02T09:30:00.000Z",
                     *       "refused": {
                     *         "signature-mismatch": 1
                     *       },
                     *       "notFound": {},
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SourceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SourcesController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example stripe */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "stripe",
                     *       "name": null,
                     *       "url": "https://events.example.com/in/stripe",
                     *       "topic": "payments",
                     *       "tenant": null,
                     *       "provider": "stripe",
                     *       "secretCount": 1,
                     *       "maxBodyBytes": 960000,
                     *       "timeoutSeconds": 10,
                     *       "maxRequestsPerSecond": 1000,
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:30.000Z"
                     *       },
                     *       "lastAcceptedAt": "2026-03-02T09:30:30.000Z",
                     *       "lastRefusedAt": "2026-03-02T09:30:00.000Z",
                     *       "refused": {
                     *         "signature-mismatch": 1
                     *       },
                     *       "notFound": {},
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SourceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SourcesController_put: {
        parameters: {
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example stripe */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "topic": "payments",
                 *       "provider": "stripe",
                 *       "secrets": [
                 *         "whsec_example"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["SourceBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "stripe",
                     *       "name": null,
                     *       "url": "https://events.example.com/in/stripe",
                     *       "topic": "payments",
                     *       "tenant": null,
                     *       "provider": "stripe",
                     *       "secretCount": 1,
                     *       "maxBodyBytes": 960000,
                     *       "timeoutSeconds": 10,
                     *       "maxRequestsPerSecond": 1000,
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:30.000Z"
                     *       },
                     *       "lastAcceptedAt": "2026-03-02T09:30:30.000Z",
                     *       "lastRefusedAt": "2026-03-02T09:30:00.000Z",
                     *       "refused": {
                     *         "signature-mismatch": 1
                     *       },
                     *       "notFound": {},
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SourceView"];
                };
            };
            /** @description Created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "stripe",
                     *       "name": null,
                     *       "url": "https://events.example.com/in/stripe",
                     *       "topic": "payments",
                     *       "tenant": null,
                     *       "provider": "stripe",
                     *       "secretCount": 1,
                     *       "maxBodyBytes": 960000,
                     *       "timeoutSeconds": 10,
                     *       "maxRequestsPerSecond": 1000,
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:30.000Z"
                     *       },
                     *       "lastAcceptedAt": "2026-03-02T09:30:30.000Z",
                     *       "lastRefusedAt": "2026-03-02T09:30:00.000Z",
                     *       "refused": {
                     *         "signature-mismatch": 1
                     *       },
                     *       "notFound": {},
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SourceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SourcesController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example stripe */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SourcesController_refusals: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @example stripe */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "reason": "signature-mismatch",
                     *           "detail": "No secret of the source gives this signature.",
                     *           "eventId": null,
                     *           "eventType": null
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["RefusalPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @description Only those whose id, name, topic, tenant, webhook host or URL of files contains this text, in any case. */
                q?: string;
                /** @description Only those with this name. */
                name?: string;
                /** @description Only those of this kind. */
                kind?: "stream" | "queue" | "webhook" | "batch";
                /** @description Only those with this status. */
                status?: "active" | "paused" | "disabled" | "broken";
                /** @description Only those whose health has this state. */
                health?: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
                /** @description Only those of this tenant. */
                tenant?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "id": "mail",
                     *           "name": null,
                     *           "topic": "orders",
                     *           "kind": "webhook",
                     *           "filter": {
                     *             "exact": {
                     *               "type": "order.created"
                     *             }
                     *           },
                     *           "start": "earliest",
                     *           "webhook": {
                     *             "url": "https://mail.example/hooks/orders",
                     *             "ordering": "key",
                     *             "timeoutSeconds": 10,
                     *             "retry": {
                     *               "maxAttempts": 4,
                     *               "backoffSeconds": [
                     *                 5,
                     *                 60,
                     *                 3600
                     *               ],
                     *               "jitter": 0.1
                     *             },
                     *             "concurrency": null,
                     *             "maxPerSecond": null,
                     *             "payload": "standard",
                     *             "traceHeaders": null,
                     *             "showInPortal": false,
                     *             "batch": null,
                     *             "headers": {},
                     *             "oauth2": null,
                     *             "clientCertificate": null
                     *           },
                     *           "tenant": null,
                     *           "allTenants": false,
                     *           "raw": false,
                     *           "transform": null,
                     *           "deadLetterRetentionSeconds": null,
                     *           "startOffsets": {
                     *             "0": 0
                     *           },
                     *           "recordHeaders": [],
                     *           "queue": null,
                     *           "batch": null,
                     *           "status": "active",
                     *           "reason": null,
                     *           "since": "2026-03-02T09:30:00.000Z",
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "health": {
                     *             "state": "healthy",
                     *             "reason": null,
                     *             "message": null,
                     *             "since": "2026-03-02T09:30:00.000Z",
                     *             "losesAt": null,
                     *             "lastGap": null
                     *           }
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "id": "mail",
                 *       "topic": "orders",
                 *       "kind": "webhook",
                 *       "filter": {
                 *         "exact": {
                 *           "type": "order.created"
                 *         }
                 *       },
                 *       "start": "earliest",
                 *       "webhook": {
                 *         "url": "https://mail.example/hooks/orders",
                 *         "ordering": "key",
                 *         "timeoutSeconds": 10,
                 *         "retry": {
                 *           "maxAttempts": 4,
                 *           "backoffSeconds": [
                 *             5,
                 *             60,
                 *             3600
                 *           ],
                 *           "jitter": 0.1
                 *         }
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["CreateSubscriptionBody"];
            };
        };
        responses: {
            /** @description With `dryRun`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "topic": "orders",
                 *       "kind": "webhook",
                 *       "filter": {
                 *         "exact": {
                 *           "type": "order.created"
                 *         }
                 *       },
                 *       "start": "earliest",
                 *       "webhook": {
                 *         "url": "https://mail.example/hooks/orders",
                 *         "ordering": "key",
                 *         "timeoutSeconds": 10,
                 *         "retry": {
                 *           "maxAttempts": 4,
                 *           "backoffSeconds": [
                 *             5,
                 *             60,
                 *             3600
                 *           ],
                 *           "jitter": 0.1
                 *         }
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["PutSubscriptionBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description Created. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Deletes a batch subscription without writing its last events. */
                force?: boolean;
            };
            header?: never;
            path: {
                /** @example mail */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description Checks the request and returns its result with 200, but stores nothing. */
                dryRun?: boolean;
            };
            header?: never;
            path: {
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "webhook": {
                 *         "timeoutSeconds": 10
                 *       }
                 *     }
                 */
                "application/merge-patch+json": components["schemas"]["PatchSubscriptionBody"];
                /**
                 * @example {
                 *       "webhook": {
                 *         "timeoutSeconds": 10
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["PatchSubscriptionBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SubscriptionsController_compare: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "queue": {
                 *         "leaseSeconds": 60
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["PatchSubscriptionBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "topic": "orders",
                     *       "tenant": null,
                     *       "conflict": null,
                     *       "warning": null,
                     *       "refusal": null,
                     *       "patch": null,
                     *       "priorities": false,
                     *       "isDevelopment": false
                     *     }
                     */
                    "application/json": {
                        topic: string;
                        /** @description The tenant that its events must name. Null: any, or the key's own. */
                        tenant: string | null;
                        /** @description How its kind, topic or tenant differs. No change can mend that. */
                        conflict: string | null;
                        /** @description How its filter, transform or settings differ, and how to change them. */
                        warning: string | null;
                        /** @description Why a worker must not start: the queue has never had its ordering, filter or transform. */
                        refusal: string | null;
                        /** @description The body of a PATCH that changes them, if the key may send it. */
                        patch: {
                            [key: string]: unknown;
                        } | null;
                        /** @description Whether it obeys the `priority` of its jobs. */
                        priorities: boolean;
                        /** @description Whether this is `millrace dev`, where clients send the patch by default. */
                        isDevelopment: boolean;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "paused",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "id": "mail",
                     *       "name": null,
                     *       "topic": "orders",
                     *       "kind": "webhook",
                     *       "filter": {
                     *         "exact": {
                     *           "type": "order.created"
                     *         }
                     *       },
                     *       "start": "earliest",
                     *       "webhook": {
                     *         "url": "https://mail.example/hooks/orders",
                     *         "ordering": "key",
                     *         "timeoutSeconds": 10,
                     *         "retry": {
                     *           "maxAttempts": 4,
                     *           "backoffSeconds": [
                     *             5,
                     *             60,
                     *             3600
                     *           ],
                     *           "jitter": 0.1
                     *         },
                     *         "concurrency": null,
                     *         "maxPerSecond": null,
                     *         "payload": "standard",
                     *         "traceHeaders": null,
                     *         "showInPortal": false,
                     *         "batch": null,
                     *         "headers": {},
                     *         "oauth2": null,
                     *         "clientCertificate": null
                     *       },
                     *       "tenant": null,
                     *       "allTenants": false,
                     *       "raw": false,
                     *       "transform": null,
                     *       "deadLetterRetentionSeconds": null,
                     *       "startOffsets": {
                     *         "0": 0
                     *       },
                     *       "recordHeaders": [],
                     *       "queue": null,
                     *       "batch": null,
                     *       "status": "active",
                     *       "reason": null,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "health": {
                     *         "state": "healthy",
                     *         "reason": null,
                     *         "message": null,
                     *         "since": "2026-03-02T09:30:00.000Z",
                     *         "losesAt": null,
                     *         "lastGap": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "to": "earliest"
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "from": 42,
                     *           "to": 0
                     *         }
                     *       ],
                     *       "confirmation": "v1.…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["SeekPreviewView"];
                };
            };
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "seek",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null,
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "from": 42,
                     *           "to": 0
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["StartedSeekView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "committedOffset": 40,
                     *           "endOffset": 42,
                     *           "lag": 2,
                     *           "behind": null
                     *         }
                     *       ],
                     *       "waiting": 2,
                     *       "waitingInOrder": 0,
                     *       "dead": 0,
                     *       "pending": 0,
                     *       "running": 0,
                     *       "retrying": 0,
                     *       "delayed": 0,
                     *       "maxPending": 10000,
                     *       "undelivered": {
                     *         "events": 2,
                     *         "isExact": true
                     *       },
                     *       "nextAttemptAt": null,
                     *       "failingSince": null,
                     *       "lastFailure": null
                     *     }
                     */
                    "application/json": {
                        /** @description Open connections that read it. */
                        readers: number;
                        partitions?: {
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
                        /** @description Partitions without a leader, which the response lacks. Absent if there are none. */
                        offlinePartitions?: number[];
                        undelivered: components["schemas"]["UndeliveredView"];
                        /** @description Records that their schema could not decode. Repeats count again. Absent if there are none. */
                        undecodable?: {
                            /** @description Those that it got as bytes. */
                            events: number;
                            /** @description Those that its filter on `data` has skipped. */
                            skipped?: number;
                            /** Format: date-time */
                            lastAt: string;
                        };
                        /** @description Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show. */
                        isCaughtUp?: boolean;
                    } | {
                        waiting: number;
                        delayed: number;
                        running: number;
                        retrying: number;
                        dead: number;
                        /** @description For a queue with `priorities`: how many of the waiting jobs that it has read have each. */
                        waitingByPriority?: {
                            high: number;
                            normal: number;
                            low: number;
                        };
                        /** @description Those of `waiting` that are behind an earlier event of their key. */
                        waitingInOrder: number;
                        /** @description Offsets of the topic that the filter has not seen yet; 0 for a tenant's key. */
                        unread: number;
                        /** @description Messages that workers have or can get: the figure to scale workers by. */
                        backlog: number;
                        /** @description How long the oldest unfinished message has been due; 0 if none is due. */
                        oldestAgeSeconds: number;
                        /** @description With `outcomeTopic`: outcomes that it does not have yet. */
                        unsentOutcomes?: number;
                        /** @description Workers that have asked for jobs in the last ten seconds, by their names. One without a free slot does not ask. */
                        workers?: number;
                        /** @description With `consumerGroup`: the partitions whose jobs no member takes. `unread` has the group's lag there. */
                        readFromKafka?: number[];
                        /** @description Events that wait for `perTenant` or `perKey`. They are among the waiting ones. */
                        limited?: number;
                        /** @description The 20 tenants and keys with the most such events, as of about a second ago. */
                        limitedGroups?: {
                            /** @enum {string} */
                            limit: "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond";
                            tenant: string | null;
                            /** @description Its first 200 bytes. Null for a tenant's limit, and for the scope `read`. */
                            key: string | null;
                            waiting: number;
                        }[];
                        /**
                         * Format: date-time
                         * @description The newest event that `perTenant` did not apply to.
                         */
                        lastWithoutTenantAt?: string;
                        /**
                         * Format: date-time
                         * @description The newest event that `perKey` or `debounce` did not apply to.
                         */
                        lastWithoutKeyAt?: string;
                        oneOwner?: {
                            /** @description This subscription, or another of its kind. Its limit keeps their topic in one process. */
                            subscription: string;
                            /** @enum {string} */
                            setting: "perTenant" | "perKey" | "concurrency" | "priorities";
                        };
                        /** @description It certainly has no waiting, delayed, running or retrying job. */
                        isEmpty: boolean;
                        undelivered: components["schemas"]["UndeliveredView"];
                        /** @description Records that their schema could not decode. Repeats count again. Absent if there are none. */
                        undecodable?: {
                            /** @description Those that it got as bytes. */
                            events: number;
                            /** @description Those that its filter on `data` has skipped. */
                            skipped?: number;
                            /** Format: date-time */
                            lastAt: string;
                        };
                        /** @description Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show. */
                        isCaughtUp?: boolean;
                    } | {
                        waiting: number;
                        /** @description Those that wait for the end of a debounce. */
                        delayed: number;
                        /** @description Deliveries whose request has been in flight for over a second. */
                        running: number;
                        /** @description Those that have failed, and wait for their next attempt. */
                        retrying: number;
                        dead: number;
                        /** @description For a queue with `priorities`: how many of the waiting jobs that it has read have each. */
                        waitingByPriority?: {
                            high: number;
                            normal: number;
                            low: number;
                        };
                        /** @description Those of `waiting` that are behind an earlier event of their key. */
                        waitingInOrder: number;
                        /** @description Events that wait for `perTenant` or `perKey`. They are among the waiting ones. */
                        limited?: number;
                        /** @description The 20 tenants and keys with the most such events, as of about a second ago. */
                        limitedGroups?: {
                            /** @enum {string} */
                            limit: "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond";
                            tenant: string | null;
                            /** @description Its first 200 bytes. Null for a tenant's limit, and for the scope `read`. */
                            key: string | null;
                            waiting: number;
                        }[];
                        /**
                         * Format: date-time
                         * @description The newest event that `perTenant` did not apply to.
                         */
                        lastWithoutTenantAt?: string;
                        /**
                         * Format: date-time
                         * @description The newest event that `perKey` or `debounce` did not apply to.
                         */
                        lastWithoutKeyAt?: string;
                        oneOwner?: {
                            /** @description This subscription, or another of its kind. Its limit keeps their topic in one process. */
                            subscription: string;
                            /** @enum {string} */
                            setting: "perTenant" | "perKey" | "concurrency" | "priorities";
                        };
                        partitions?: {
                            /** @description Only for a webhook with `topics`. */
                            topic?: string;
                            partition: number;
                            /** @description Every event before it is delivered or stored as a pending record. */
                            committedOffset: number;
                            /** @description The topic's end (high watermark), including events of open transactions. */
                            endOffset: number;
                            /** @description Offsets from there to the end. */
                            lag: number;
                            /** @description Set while the subscription is behind the other ones and reads on its own. */
                            behind: {
                                fromOffset: number;
                                /**
                                 * @description Why it is behind.
                                 * @enum {string}
                                 */
                                reason: "start" | "full" | "halted" | "breaker" | "filter" | "seek" | "batch" | "registry" | "kafka" | "member";
                            } | null;
                        }[];
                        /** @description Unfinished deliveries that are stored in Postgres. See `maxPending`. */
                        pending: number;
                        /** @description Limit of pending records per process. Further events stay in the log. */
                        maxPending: number;
                        /**
                         * Format: date-time
                         * @description Time of the first failure since the last success; null: none.
                         */
                        failingSince: string | null;
                        /** @description The last failed attempt; null: none ever failed. */
                        lastFailure: components["schemas"]["LastFailureView"] | null;
                        /**
                         * Format: date-time
                         * @description The next retry, or the next probe of an open breaker. Null: none is planned, or the webhook is not active.
                         */
                        nextAttemptAt: string | null;
                        /** @description Partitions without a leader, which the response lacks. Absent if there are none. */
                        offlinePartitions?: number[];
                        undelivered: components["schemas"]["UndeliveredView"];
                        /** @description Records that their schema could not decode. Repeats count again. Absent if there are none. */
                        undecodable?: {
                            /** @description Those that it got as bytes. */
                            events: number;
                            /** @description Those that its filter on `data` has skipped. */
                            skipped?: number;
                            /** Format: date-time */
                            lastAt: string;
                        };
                        /** @description Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show. */
                        isCaughtUp?: boolean;
                    } | {
                        partitions?: {
                            partition: number;
                            /** @description Every matching event before it is in a file. */
                            committedOffset: number;
                            /** @description The topic's end (high watermark), including events of open transactions. */
                            endOffset: number;
                            /** @description Offsets from there to the end. */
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
                        lastFailure: components["schemas"]["LastFailureView"] | null;
                        /** @description Partitions without a leader, which the response lacks. Absent if there are none. */
                        offlinePartitions?: number[];
                        undelivered: components["schemas"]["UndeliveredView"];
                        /** @description Records that their schema could not decode. Repeats count again. Absent if there are none. */
                        undecodable?: {
                            /** @description Those that it got as bytes. */
                            events: number;
                            /** @description Those that its filter on `data` has skipped. */
                            skipped?: number;
                            /** Format: date-time */
                            lastAt: string;
                        };
                        /** @description Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show. */
                        isCaughtUp?: boolean;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "partition": 0,
                     *           "fromOffset": 0,
                     *           "toOffset": 12,
                     *           "reason": "expired",
                     *           "at": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": {
                        data: {
                            /** @description Only for a webhook with `topics`. */
                            topic?: string;
                            partition: number;
                            fromOffset: number;
                            toOffset: number;
                            /** @enum {string} */
                            reason: "expired" | "truncated" | "deleted" | "unreadable" | "withheld";
                            /** Format: date-time */
                            at: string;
                        }[];
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "url": "s3://lake/orders/….parquet",
                     *           "partition": 0,
                     *           "fromOffset": 0,
                     *           "toOffset": 42,
                     *           "events": 42,
                     *           "sizeBytes": 1830,
                     *           "writtenAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": {
                        data: {
                            url: string;
                            partition: number;
                            fromOffset: number;
                            /** @description The first offset after the file. */
                            toOffset: number;
                            events: number;
                            sizeBytes: number;
                            /** Format: date-time */
                            writtenAt: string;
                        }[];
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-batch-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "flush",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_list: {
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "name": "Production",
                     *           "url": "https://acme.example/hooks",
                     *           "eventTypes": [
                     *             "order.created"
                     *           ],
                     *           "customFilter": false,
                     *           "limited": false,
                     *           "status": "active",
                     *           "statusSince": "2026-03-02T09:30:00.000Z",
                     *           "statusMessage": null,
                     *           "createdAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "maxEndpoints": 20
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEndpointPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_create: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "url": "https://acme.example/hooks",
                 *       "name": "Production",
                 *       "eventTypes": [
                 *         "order.created"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["CreateEndpointBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "Production",
                     *       "url": "https://acme.example/hooks",
                     *       "eventTypes": [
                     *         "order.created"
                     *       ],
                     *       "customFilter": false,
                     *       "limited": false,
                     *       "status": "active",
                     *       "statusSince": "2026-03-02T09:30:00.000Z",
                     *       "statusMessage": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEndpointView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "id": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "Production",
                     *       "url": "https://acme.example/hooks",
                     *       "eventTypes": [
                     *         "order.created"
                     *       ],
                     *       "customFilter": false,
                     *       "limited": false,
                     *       "status": "active",
                     *       "statusSince": "2026-03-02T09:30:00.000Z",
                     *       "statusMessage": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEndpointView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_delete: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_change: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "eventTypes": [
                 *         "order.created"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["PatchEndpointBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "Production",
                     *       "url": "https://acme.example/hooks",
                     *       "eventTypes": [
                     *         "order.created"
                     *       ],
                     *       "customFilter": false,
                     *       "limited": false,
                     *       "status": "active",
                     *       "statusSince": "2026-03-02T09:30:00.000Z",
                     *       "statusMessage": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEndpointView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_pause: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "id": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "Production",
                     *       "url": "https://acme.example/hooks",
                     *       "eventTypes": [
                     *         "order.created"
                     *       ],
                     *       "customFilter": false,
                     *       "limited": false,
                     *       "status": "paused",
                     *       "statusSince": "2026-03-02T09:30:00.000Z",
                     *       "statusMessage": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEndpointView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalEndpointsController_resume: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "id": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": "Production",
                     *       "url": "https://acme.example/hooks",
                     *       "eventTypes": [
                     *         "order.created"
                     *       ],
                     *       "customFilter": false,
                     *       "limited": false,
                     *       "status": "active",
                     *       "statusSince": "2026-03-02T09:30:00.000Z",
                     *       "statusMessage": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalEndpointView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalActionsController_progress: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "waiting": {
                     *         "events": 12,
                     *         "isExact": true
                     *       },
                     *       "dead": 0,
                     *       "nextAttemptAt": "2026-03-02T09:30:00.000Z",
                     *       "failingSince": "2026-03-02T09:30:00.000Z",
                     *       "lastFailure": {
                     *         "message": "The endpoint did not respond in time.",
                     *         "responseStatus": null
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["PortalProgressView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalActionsController_reveal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "secrets": [
                     *         {
                     *           "secret": "whsec_…",
                     *           "expiresAt": null
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["SecretsView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalActionsController_rotate: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "previousExpiresInSeconds": 3600
                 *     }
                 */
                "application/json": components["schemas"]["RotateSecretBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "secrets": [
                     *         {
                     *           "secret": "whsec_…",
                     *           "expiresAt": null
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["SecretsView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalActionsController_test: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "delivered": true,
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "responseStatus": 204,
                     *       "durationMs": 38,
                     *       "error": null
                     *     }
                     */
                    "application/json": components["schemas"]["PortalTestView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalActionsController_resend: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
                id: string;
                /** @example v1.… */
                deliveryId: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "events": 1
                     *     }
                     */
                    "application/json": components["schemas"]["PortalSendingView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalActionsController_retry: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "since": "2026-03-02T09:30:00.000Z"
                 *     }
                 */
                "application/json": components["schemas"]["RetrySinceBody"];
            };
        };
        responses: {
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "events": 12,
                     *       "isExact": true
                     *     }
                     */
                    "application/json": components["schemas"]["UndeliveredView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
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
                    /**
                     * @example {
                     *       "secrets": [
                     *         {
                     *           "secret": "whsec_…",
                     *           "expiresAt": null
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["SecretsView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "previousExpiresInSeconds": 30
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "secrets": [
                     *         {
                     *           "secret": "whsec_…",
                     *           "expiresAt": null
                     *         },
                     *         {
                     *           "secret": "whsec_…",
                     *           "expiresAt": "2026-03-02T09:30:30.000Z"
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["SecretsView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @description Only those with this message id, publisher's id or key, or the one at this `partition:offset` with its duplicates. */
                name?: string;
            };
            header?: never;
            path: {
                /** @example mail */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "key": "1042",
                     *           "eventId": "order-1042",
                     *           "source": "/shop",
                     *           "type": "order.created",
                     *           "attempts": 3,
                     *           "error": {
                     *             "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *             "message": "The receiver did not answer within timeoutSeconds."
                     *           },
                     *           "deadAt": "2026-03-02T09:30:30.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["DeadLetterSummaryPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description See `offset`. */
                partition?: number;
                /** @description With `partition`, it chooses among the duplicates of one id. */
                offset?: number;
            };
            header?: never;
            path: {
                /** @example mail */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                messageId: string;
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
                    /**
                     * @example {
                     *       "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "partition": 0,
                     *       "offset": 41,
                     *       "key": "1042",
                     *       "eventId": "order-1042",
                     *       "source": "/shop",
                     *       "type": "order.created",
                     *       "attempts": 3,
                     *       "error": {
                     *         "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *         "message": "The receiver did not answer within timeoutSeconds."
                     *       },
                     *       "deadAt": "2026-03-02T09:30:30.000Z",
                     *       "headers": [],
                     *       "event": {
                     *         "specversion": "1.0",
                     *         "id": "order-1042",
                     *         "source": "/shop",
                     *         "type": "order.created",
                     *         "time": "2026-03-02T09:30:00.000Z",
                     *         "partitionkey": "1042",
                     *         "data": {
                     *           "orderId": "1042",
                     *           "total": 59.9
                     *         }
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["DeadLetterWithEventView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
            query?: {
                /** @description See `offset`. */
                partition?: number;
                /** @description With `partition`, it chooses among the duplicates of one id. */
                offset?: number;
            };
            header?: never;
            path: {
                /** @example mail */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                messageId: string;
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    SubscriptionDeadLettersController_deleteMany: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "ids": [
                 *         "msg_4kq5vx2mt7bn6cr3slw3zpa2de"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["DeleteLettersBody"];
            };
        };
        responses: {
            /** @description With `dryRun`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "total": 1,
                     *       "confirmation": "v1.…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["DeadLetterCountView"];
                };
            };
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "delete",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    DeliveriesController_failureGroups: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @example mail */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "5f0c2a9be17d4c36",
                     *           "type": "order.created",
                     *           "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *           "status": null,
                     *           "pattern": "The receiver did not answer within timeoutSeconds.",
                     *           "retrying": 120,
                     *           "deadLetters": 3,
                     *           "firstFailedAt": "2026-03-02T09:30:00.000Z",
                     *           "lastFailedAt": "2026-03-02T09:30:30.000Z",
                     *           "example": {
                     *             "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *             "partition": 0,
                     *             "offset": 41,
                     *             "key": "1042",
                     *             "eventId": "order-1042",
                     *             "source": "/shop",
                     *             "type": "order.created",
                     *             "error": {
                     *               "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *               "message": "The receiver did not answer within timeoutSeconds."
                     *             },
                     *             "topic": "orders"
                     *           }
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["FailureGroupPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    DeliveriesController_retry: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "ids": [
                 *         "msg_4kq5vx2mt7bn6cr3slw3zpa2de"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["RetryChoiceBody"];
            };
        };
        responses: {
            /** @description With `dryRun`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "total": 1,
                     *       "confirmation": "v1.…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["DeadLetterCountView"];
                };
            };
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "retry",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "ids": [
                 *         "msg_4kq5vx2mt7bn6cr3slw3zpa2de"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["ResendBody"];
            };
        };
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "resend",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    DeliveriesController_resendRange: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "from": {
                 *         "time": "2026-03-02T09:30:00.000Z"
                 *       },
                 *       "to": "latest"
                 *     }
                 */
                "application/json": components["schemas"]["ResendRangeBody"];
            };
        };
        responses: {
            /** @description With `dryRun`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "total": 1,
                     *       "isExact": true,
                     *       "hasGaps": false,
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "from": 41,
                     *           "to": 42
                     *         }
                     *       ],
                     *       "downstream": {
                     *         "consumers": [],
                     *         "omissions": []
                     *       },
                     *       "confirmation": "v1.…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ResendPreviewView"];
                };
            };
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "resend",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example mail */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "event": {
                 *         "specversion": "1.0",
                 *         "id": "order-1042",
                 *         "source": "/shop",
                 *         "type": "order.created",
                 *         "time": "2026-03-02T09:30:00.000Z",
                 *         "partitionkey": "1042",
                 *         "data": {
                 *           "orderId": "1042",
                 *           "total": 59.9
                 *         }
                 *       }
                 *     }
                 */
                "application/json": components["schemas"]["TestBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "delivered": true,
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "status": 204,
                     *       "durationMs": 38,
                     *       "error": null
                     *     }
                     */
                    "application/json": components["schemas"]["TestDeliveryView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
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
                    /**
                     * @example {
                     *       "id": "op-webhook-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "retry",
                     *       "status": "done",
                     *       "total": 1,
                     *       "delivered": 1,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["OperationView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example live-orders */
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
                    /**
                     * @example id: AQGc…
                     *     data: {"messageId":"msg_4kq5vx2mt7bn6cr3slw3zpa2de","topic":"orders","partition":0,"offset":41,"key":"1042","event":{"specversion":"1.0","id":"order-1042","source":"/shop","type":"order.created","time":"2026-03-02T09:30:00.000Z","partitionkey":"1042","data":{"orderId":"1042","total":59.9}}}
                     */
                    "text/event-stream": string;
                    /** @example {"messageId":"msg_4kq5vx2mt7bn6cr3slw3zpa2de","topic":"orders","partition":0,"offset":41,"key":"1042","event":{"specversion":"1.0","id":"order-1042","source":"/shop","type":"order.created","time":"2026-03-02T09:30:00.000Z","partitionkey":"1042","data":{"orderId":"1042","total":59.9}},"cursor":"AQGc…"} */
                    "application/x-ndjson": string;
                    /**
                     * @example {
                     *       "events": [
                     *         {
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "key": "1042",
                     *           "event": {
                     *             "specversion": "1.0",
                     *             "id": "order-1042",
                     *             "source": "/shop",
                     *             "type": "order.created",
                     *             "time": "2026-03-02T09:30:00.000Z",
                     *             "partitionkey": "1042",
                     *             "data": {
                     *               "orderId": "1042",
                     *               "total": 59.9
                     *             }
                     *           }
                     *         }
                     *       ],
                     *       "cursor": "AQGc…"
                     *     }
                     */
                    "application/json": {
                        events: {
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description The event's key, if it is text. */
                            key?: string;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: {
                                [key: string]: unknown;
                            };
                            /** @description Headers of the record, if there are any. A topic's events show all headers that are not attributes, a stream's events those in the subscription's `recordHeaders`. */
                            headers?: components["schemas"]["RecordHeaderView"][];
                        }[];
                        cursor: string;
                        gaps?: {
                            /** @description Only for a webhook with `topics`. */
                            topic?: string;
                            partition: number;
                            fromOffset: number;
                            toOffset: number;
                            /** @enum {string} */
                            reason: "expired" | "truncated" | "deleted" | "unreadable" | "withheld";
                            /** Format: date-time */
                            at?: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example live-orders */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "cursor": "AQGc…"
                 *     }
                 */
                "application/json": components["schemas"]["CommitBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "committed": true
                     *     }
                     */
                    "application/json": {
                        /** @enum {boolean} */
                        committed: true;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example live-orders */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "expiresInSeconds": 30
                 *     }
                 */
                "application/json": components["schemas"]["ReadTokenBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "token": "mrt_…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ReadTokenView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    BrowseController_browse: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Default: all partitions, ordered by time. */
                partition?: number;
                /** @description earliest (default), latest (a list: the newest ones; a stream: from now on), an RFC 3339 time, offset:<partition>:<offset>,…, or with `partition` an offset. */
                from?: string;
                /** @description Where to stop, exclusive, in the forms of `from`. Without it, a stream follows the topic. */
                to?: string;
                /** @description Default: oldest. `newest` reads a page from `to` back to `from`. Repeat it and `from` with each page. */
                order?: "oldest" | "newest";
                /** @description Only events with this key. */
                key?: string;
                /** @description Replaces `key`: only events whose key has these bytes. */
                keyBase64?: string;
                /** @description A filter expression as JSON. */
                filter?: string;
                /** @description Returns the bytes of records, even if the topic has `decode`. */
                raw?: boolean;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description `Accept` selects a page or a stream. A stream ignores `limit`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "key": "1042",
                     *           "event": {
                     *             "specversion": "1.0",
                     *             "id": "order-1042",
                     *             "source": "/shop",
                     *             "type": "order.created",
                     *             "time": "2026-03-02T09:30:00.000Z",
                     *             "partitionkey": "1042",
                     *             "data": {
                     *               "orderId": "1042",
                     *               "total": 59.9
                     *             }
                     *           },
                     *           "storedAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "scanned": [
                     *         {
                     *           "partition": 0,
                     *           "toOffset": 42,
                     *           "examined": 1,
                     *           "remaining": 0
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        data: {
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description The event's key, if it is text. */
                            key?: string;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: {
                                [key: string]: unknown;
                            };
                            /** @description Headers of the record, if there are any. A topic's events show all headers that are not attributes, a stream's events those in the subscription's `recordHeaders`. */
                            headers?: components["schemas"]["RecordHeaderView"][];
                            /**
                             * Format: date-time
                             * @description The time of the Kafka record, to which `from` and `to` refer.
                             */
                            storedAt: string | null;
                            /** @description The schema that the record names, if its payload is still bytes. The topic's `decode` turns such payloads into JSON. */
                            encodedWith?: string;
                            /** @description The exact text of a JSON payload that has line breaks. */
                            dataText?: string;
                        }[];
                        nextCursor: string | null;
                        scanned: {
                            partition: number;
                            /** @description The end of this request's range, exclusive. */
                            toOffset: number;
                            /** @description The offsets that this request has examined. Not for a tenant's key. */
                            examined?: number;
                            /** @description The offsets that are left for further pages. Not for a tenant's key. */
                            remaining?: number;
                        }[];
                        /** @description Partitions without a leader, which the order `newest` leaves out. */
                        offlinePartitions?: number[];
                        gaps?: {
                            /** @description Only for a webhook with `topics`. */
                            topic?: string;
                            partition: number;
                            fromOffset: number;
                            toOffset: number;
                            /** @enum {string} */
                            reason: "expired" | "truncated" | "deleted" | "unreadable" | "withheld";
                            /** Format: date-time */
                            at?: string;
                        }[];
                    };
                    /**
                     * @example id: AQGc…
                     *     data: {"messageId":"msg_4kq5vx2mt7bn6cr3slw3zpa2de","topic":"orders","partition":0,"offset":41,"key":"1042","event":{"specversion":"1.0","id":"order-1042","source":"/shop","type":"order.created","time":"2026-03-02T09:30:00.000Z","partitionkey":"1042","data":{"orderId":"1042","total":59.9}},"storedAt":"2026-03-02T09:30:00.000Z"}
                     */
                    "text/event-stream": string;
                    /** @example {"messageId":"msg_4kq5vx2mt7bn6cr3slw3zpa2de","topic":"orders","partition":0,"offset":41,"key":"1042","event":{"specversion":"1.0","id":"order-1042","source":"/shop","type":"order.created","time":"2026-03-02T09:30:00.000Z","partitionkey":"1042","data":{"orderId":"1042","total":59.9}},"storedAt":"2026-03-02T09:30:00.000Z","cursor":"AQGc…"} */
                    "application/x-ndjson": string;
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @description Plain JSON only: when the event happened, in RFC 3339. Default: the time of receipt. */
                time?: string;
                /** @description Plain JSON only: the owner of the event. Default: the key's tenant, if it has one. */
                tenant?: string;
                /** @description The events of a batch fail alone: the response has an `error` for each refused one. Not with `Idempotency-Key`. */
                partial?: boolean;
            };
            header?: {
                /** @description For 24 hours, a request with the same key, topic and tenant stores nothing, and gets the first response with `duplicate`. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @example orders */
                topic: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "specversion": "1.0",
                 *       "id": "order-1042",
                 *       "source": "/shop",
                 *       "type": "order.created",
                 *       "time": "2026-03-02T09:30:00.000Z",
                 *       "partitionkey": "1042",
                 *       "data": {
                 *         "orderId": "1042",
                 *         "total": 59.9
                 *       }
                 *     }
                 */
                "application/cloudevents+json": Record<string, unknown>;
                /**
                 * @example [
                 *       {
                 *         "specversion": "1.0",
                 *         "id": "order-1042",
                 *         "source": "/shop",
                 *         "type": "order.created",
                 *         "time": "2026-03-02T09:30:00.000Z",
                 *         "partitionkey": "1042",
                 *         "data": {
                 *           "orderId": "1042",
                 *           "total": 59.9
                 *         }
                 *       }
                 *     ]
                 */
                "application/cloudevents-batch+json": Record<string, unknown>[];
                /**
                 * @example {
                 *       "orderId": "1042",
                 *       "total": 59.9
                 *     }
                 */
                "application/json": unknown;
                /** @example Any bytes, with the attributes in ce- headers. */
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
                    /**
                     * @example {
                     *       "id": "order-1042",
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "topic": "orders",
                     *       "partition": 0,
                     *       "offset": 41
                     *     }
                     */
                    "application/json": {
                        /** @description The event's CloudEvents id. */
                        id: string;
                        /** @description Every delivery has this id. An event that is published again keeps it. */
                        messageId: string;
                        topic: string;
                        partition: number;
                        offset: number;
                        /** @description Set if the event was dropped as a repeat. The other fields describe the first one. */
                        duplicate?: boolean;
                    } | {
                        events: ({
                            /** @description The event's CloudEvents id. */
                            id: string;
                            /** @description Every delivery has this id. An event that is published again keeps it. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description Set if the event was dropped as a repeat. The other fields describe the first one. */
                            duplicate?: boolean;
                        } | {
                            /** @description RFC 9457 problem details. Some codes have additional members. */
                            error: {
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
                        })[];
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
            /** @description An event's tenant is deleted. */
            409: {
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
            /** @description An idempotency key was used with other content. */
            422: {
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
            /** @description Too many events are waiting for Kafka, or the tenant is over its rate or has too many deduplicated events. See Retry-After. */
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
            /** @description Kafka did not acknowledge the events, but may have stored them. Or deduplication is not available. See Retry-After. */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    BrowseController_one: {
        parameters: {
            query?: {
                /** @description Adds the exact bytes of the Kafka record. It needs the right to see payloads, and a key without a tenant. */
                record?: boolean;
                /** @description Returns the bytes of records, even if the topic has `decode`. */
                raw?: boolean;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example 0 */
                partition: number;
                /** @example 41 */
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
                    /**
                     * @example {
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "topic": "orders",
                     *       "partition": 0,
                     *       "offset": 41,
                     *       "key": "1042",
                     *       "event": {
                     *         "specversion": "1.0",
                     *         "id": "order-1042",
                     *         "source": "/shop",
                     *         "type": "order.created",
                     *         "time": "2026-03-02T09:30:00.000Z",
                     *         "partitionkey": "1042",
                     *         "data": {
                     *           "orderId": "1042",
                     *           "total": 59.9
                     *         }
                     *       },
                     *       "storedAt": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": {
                        /** @description The same for every delivery of the event. */
                        messageId: string;
                        topic: string;
                        partition: number;
                        offset: number;
                        /** @description The event's key, if it is text. */
                        key?: string;
                        /** @description Replaces `key` if the key is not text, or is empty. */
                        keyBase64?: string;
                        /**
                         * @description The record has a key and a null value: the key is deleted.
                         * @enum {boolean}
                         */
                        tombstone?: true;
                        /** @description CloudEvents 1.0, JSON format. */
                        event: {
                            [key: string]: unknown;
                        };
                        /** @description Headers of the record, if there are any. A topic's events show all headers that are not attributes, a stream's events those in the subscription's `recordHeaders`. */
                        headers?: components["schemas"]["RecordHeaderView"][];
                        /**
                         * Format: date-time
                         * @description The time of the Kafka record, to which `from` and `to` refer.
                         */
                        storedAt: string | null;
                        /** @description The schema that the record names, if its payload is still bytes. The topic's `decode` turns such payloads into JSON. */
                        encodedWith?: string;
                        /** @description The exact text of a JSON payload that has line breaks. */
                        dataText?: string;
                        record?: {
                            /** @description Base64. */
                            key: string | null;
                            /** @description Base64. */
                            value: string | null;
                            headers: {
                                name: string;
                                /** @description Base64. */
                                value: string | null;
                            }[];
                        };
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TryFilterController_try: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example orders */
                topic: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "filter": {
                 *         "prefix": {
                 *           "type": "order."
                 *         }
                 *       },
                 *       "limit": 20
                 *     }
                 */
                "application/json": components["schemas"]["TryFilterBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "counts": {
                     *         "tried": 1,
                     *         "matched": 1,
                     *         "changed": 0,
                     *         "failed": 0
                     *       },
                     *       "samples": [],
                     *       "unmatched": [],
                     *       "events": [
                     *         {
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "type": "order.created",
                     *           "subject": null,
                     *           "storedAt": "2026-03-02T09:30:00.000Z",
                     *           "matches": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["FilterTrialView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    AttemptsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description `failed` includes `dead`. */
                status?: "completed" | "failed" | "dead" | "released";
                /** @description Only attempts at or after this time. */
                since?: string;
                /** @description Only attempts before this time. */
                until?: string;
                /** @description Searches a webhook's attempts for events of this type. */
                type?: string;
                /** @description Searches them for events with this id. */
                eventId?: string;
                /** @description Searches them for this message id, the header `webhook-id`. */
                messageId?: string;
                /** @description With `offset`: one event. */
                partition?: number;
                /** @description With `partition`: one event. */
                offset?: number;
                /** @description The topic of `partition` and `offset`, if the webhook has several. */
                topic?: string;
            };
            header?: never;
            path: {
                /** @example mail */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "subscription": "mail",
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "type": "order.created",
                     *           "eventId": "order-1042",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "status": "failed",
                     *           "trigger": "schedule",
                     *           "number": 1,
                     *           "durationMs": 15000,
                     *           "responseStatus": null,
                     *           "error": {
                     *             "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *             "message": "No response came in time."
                     *           },
                     *           "file": null
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "completeSince": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["AttemptPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    AttemptsController_listOfTenant: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description `failed` includes `dead`. */
                status?: "completed" | "failed" | "dead" | "released";
                /** @description Only attempts at or after this time. */
                since?: string;
                /** @description Only attempts before this time. */
                until?: string;
                /** @description Searches a webhook's attempts for events of this type. */
                type?: string;
                /** @description Searches them for events with this id. */
                eventId?: string;
                /** @description Searches them for this message id, the header `webhook-id`. */
                messageId?: string;
                /** @description Default: the key's own tenant. */
                tenant?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "subscription": "mail",
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "type": "order.created",
                     *           "eventId": "order-1042",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "status": "failed",
                     *           "trigger": "schedule",
                     *           "number": 1,
                     *           "durationMs": 15000,
                     *           "responseStatus": null,
                     *           "error": {
                     *             "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *             "message": "No response came in time."
                     *           },
                     *           "file": null
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "completeSince": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["AttemptPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    AttemptsController_listOfDelivery: {
        parameters: {
            query?: {
                /** @description With `offset`: one event. */
                partition?: number;
                /** @description With `partition`: one event. */
                offset?: number;
                /** @description The topic of `partition` and `offset`, if the webhook has several. */
                topic?: string;
                /** @description With the publisher's own id: its source. Default: `/topics/{topic}`. */
                source?: string;
                /** @description With the publisher's own id: its tenant. Default: the subscription's. */
                tenant?: string;
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @example mail */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                deliveryId: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "subscription": "mail",
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "type": "order.created",
                     *           "eventId": "order-1042",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "status": "failed",
                     *           "trigger": "schedule",
                     *           "number": 1,
                     *           "durationMs": 15000,
                     *           "responseStatus": null,
                     *           "error": {
                     *             "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *             "message": "No response came in time."
                     *           },
                     *           "file": null
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "completeSince": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["AttemptPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    AuditLogController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                action?: "key.created" | "key.revoked" | "key.confirmed" | "sign-in.started" | "sign-in.ended" | "tenant.created" | "tenant.changed" | "tenant.deleted" | "tenant.released" | "portal-link.created" | "portal-link.used" | "encryption-key.rotated" | "encryption-key.retired" | "topic.created" | "topic.rejected" | "topic.changed" | "topic.deleted" | "schema.changed" | "schema.deleted" | "subscription.created" | "subscription.changed" | "subscription.deleted" | "subscription.paused" | "subscription.resumed" | "subscription.sought" | "subscription.purged" | "dead-letter.deleted" | "dead-letters.deleted" | "dead-letters.expired" | "subscription.redriven" | "subscription.resent" | "subscription.retried" | "subscription.flushed" | "message.cancelled" | "message.rejected" | "secret.read" | "secret.rotated" | "payloads.read" | "schedule.created" | "schedule.changed" | "schedule.deleted" | "schedule.paused" | "schedule.resumed" | "source.created" | "source.changed" | "source.deleted" | "job.created" | "job.retried" | "job.cancelled" | "job.deleted" | "scheduled-event.retried" | "scheduled-event.deleted" | "scheduled-events.expired" | "group.muted" | "group.unmuted" | "database.failed-over" | "change.lost";
                /** @description Only what this key has done. */
                keyId?: string;
                /** @description Only what the person with this name has done. */
                person?: string;
                /** @description Only about the key, topic, subscription or job with this id. */
                subject?: string;
                /** @description Only about this tenant's subjects. */
                tenant?: string;
                /** @description Only from this time. */
                since?: string;
                /** @description Only before this time. */
                until?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "action": "subscription.changed",
                     *           "actor": {
                     *             "keyId": "deploy",
                     *             "keyUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *             "tenant": null
                     *           },
                     *           "subject": {
                     *             "type": "subscription",
                     *             "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *             "id": "mail",
                     *             "topic": "orders",
                     *             "tenant": null
                     *           },
                     *           "details": {
                     *             "fields": [
                     *               "filter"
                     *             ]
                     *           }
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["AuditEntryPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    RetentionController_get: {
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
                    /**
                     * @example {
                     *       "longest": {
                     *         "seconds": 665580,
                     *         "place": "the events of orders"
                     *       },
                     *       "unbounded": [
                     *         "the dead letters of mail"
                     *       ]
                     *     }
                     */
                    "application/json": {
                        longest: {
                            /** @description From the event's publication, if each step takes as long as it may. */
                            seconds: number;
                            place: string;
                        };
                        /** @description The places without a limit, which `longest` leaves out. */
                        unbounded: string[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    CountersController_counts: {
        parameters: {
            query?: {
                /** @description How far to look back, rounded up to whole minutes. */
                rangeSeconds?: number;
            };
            header?: never;
            path: {
                /** @example payments */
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
                    /**
                     * @example {
                     *       "waiting": 12,
                     *       "delayed": 0,
                     *       "running": 4,
                     *       "retrying": 1,
                     *       "dead": 0,
                     *       "completed": 95,
                     *       "completedSince": "2026-03-01T12:00:00.000Z",
                     *       "approximate": [
                     *         "completed"
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["CountsView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    CountersController_overview: {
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
                    /**
                     * @example {
                     *       "since": "2026-03-01T12:00:00.000Z",
                     *       "topics": 1,
                     *       "subscriptions": 1,
                     *       "groups": 0,
                     *       "notificationsTopic": null,
                     *       "published": 120,
                     *       "delivered": 95,
                     *       "failed": 5,
                     *       "deadLettered": 0,
                     *       "undelivered": {
                     *         "events": 25,
                     *         "isExact": true
                     *       },
                     *       "lag": 20,
                     *       "deadLetters": 0,
                     *       "flows": {
                     *         "total": 1,
                     *         "data": [
                     *           {
                     *             "topic": "orders",
                     *             "published": 120,
                     *             "delivered": 95,
                     *             "failed": 5,
                     *             "deadLettered": 0
                     *           }
                     *         ]
                     *       },
                     *       "health": {
                     *         "healthy": 0,
                     *         "behind": 0,
                     *         "failing": 1,
                     *         "stalled": 0,
                     *         "paused": 0,
                     *         "disabled": 0
                     *       },
                     *       "unhealthy": {
                     *         "total": 1,
                     *         "data": [
                     *           {
                     *             "id": "billing",
                     *             "name": null,
                     *             "kind": "webhook",
                     *             "topic": "orders",
                     *             "tenant": null,
                     *             "health": {
                     *               "state": "failing",
                     *               "reason": "endpoint",
                     *               "message": "The receiver answered 503.",
                     *               "since": "2026-03-01T12:00:00.000Z",
                     *               "losesAt": "2026-03-08T12:00:00.000Z",
                     *               "lastGap": null
                     *             },
                     *             "failed": 5,
                     *             "deadLetters": 0,
                     *             "lag": 20,
                     *             "waiting": 5,
                     *             "undelivered": {
                     *               "events": 25,
                     *               "isExact": true
                     *             }
                     *           }
                     *         ]
                     *       },
                     *       "unhealthyGroups": {
                     *         "total": 0,
                     *         "data": []
                     *       },
                     *       "withGaps": {
                     *         "total": 0,
                     *         "data": []
                     *       },
                     *       "withDeadLetters": {
                     *         "total": 0,
                     *         "data": []
                     *       },
                     *       "unavailable": []
                     *     }
                     */
                    "application/json": {
                        /**
                         * Format: date-time
                         * @description Events and attempts count from this time.
                         */
                        since: string;
                        /** @description Topics that the key sees. */
                        topics: number;
                        /** @description Subscriptions that the key sees. */
                        subscriptions: number;
                        /** @description Other programs' consumer groups that the key sees. */
                        groups: number;
                        /** @description Null: there were none, or the key does not see it. */
                        notificationsTopic: string | null;
                        /** @description Events that were stored. */
                        published: number;
                        /** @description Events that were delivered, once for each subscription. */
                        delivered: number;
                        /** @description Failed attempts, once for each event. */
                        failed: number;
                        /** @description Events that became dead letters. */
                        deadLettered: number;
                        undelivered: components["schemas"]["UndeliveredView"];
                        /** @description Events of the topic, matching or not, from the floors or cursors to the end. Not for a tenant's key. */
                        lag?: number;
                        /** @description Dead letters that exist now. */
                        deadLetters: number;
                        /** @description The busiest topics. */
                        flows: {
                            /** @description The length of the whole list. */
                            total: number;
                            data: {
                                topic: string;
                                /** @description Events that were stored. */
                                published: number;
                                /** @description Events that were delivered, once for each subscription. */
                                delivered: number;
                                /** @description Failed attempts, once for each event. */
                                failed: number;
                                /** @description Events that became dead letters. */
                                deadLettered: number;
                            }[];
                        };
                        /** @description The number of subscriptions in each state. */
                        health: {
                            healthy: number;
                            behind: number;
                            failing: number;
                            stalled: number;
                            paused: number;
                            disabled: number;
                        };
                        /** @description Stalled, failing, disabled, behind and paused subscriptions, in this order. */
                        unhealthy: {
                            /** @description The length of the whole list. */
                            total: number;
                            data: {
                                id: string;
                                name: string | null;
                                /** @enum {string} */
                                kind: "stream" | "queue" | "webhook" | "batch";
                                topic: string;
                                /** @description Only for a webhook with `topics`. */
                                currentTopics?: string[];
                                /** @description Only for a queue with one, if the key sees groups. */
                                consumerGroup?: string;
                                tenant: string | null;
                                health: components["schemas"]["HealthView"];
                                /** @description Failed attempts, once for each event. */
                                failed: number;
                                undelivered: components["schemas"]["UndeliveredView"];
                                /** @description Events of the topic, matching or not, from the floors or cursors to the end. Not for a tenant's key. */
                                lag?: number;
                                /** @description Dead letters that exist now. */
                                deadLetters: number;
                                /** @description Retries, and the events that wait behind them. */
                                waiting: number;
                            }[];
                        };
                        /** @description The consumer groups that need attention and are not muted, worst first. */
                        unhealthyGroups: {
                            /** @description The length of the whole list. */
                            total: number;
                            data: components["schemas"]["ConsumerGroupView"][];
                        };
                        /** @description The subscriptions that have lost events in the last 7 days, latest first. */
                        withGaps: {
                            /** @description The length of the whole list. */
                            total: number;
                            data: {
                                id: string;
                                name: string | null;
                                /** @enum {string} */
                                kind: "stream" | "queue" | "webhook" | "batch";
                                topic: string;
                                /** @description Only for a webhook with `topics`. */
                                currentTopics?: string[];
                                /** @description Only for a queue with one, if the key sees groups. */
                                consumerGroup?: string;
                                tenant: string | null;
                                health: components["schemas"]["HealthView"];
                                /** @description Failed attempts, once for each event. */
                                failed: number;
                                undelivered: components["schemas"]["UndeliveredView"];
                                /** @description Events of the topic, matching or not, from the floors or cursors to the end. Not for a tenant's key. */
                                lag?: number;
                                /** @description Dead letters that exist now. */
                                deadLetters: number;
                                /** @description Retries, and the events that wait behind them. */
                                waiting: number;
                            }[];
                        };
                        /** @description The subscriptions with the most dead letters. */
                        withDeadLetters: {
                            /** @description The length of the whole list. */
                            total: number;
                            data: {
                                id: string;
                                name: string | null;
                                /** @enum {string} */
                                kind: "stream" | "queue" | "webhook" | "batch";
                                topic: string;
                                /** @description Only for a webhook with `topics`. */
                                currentTopics?: string[];
                                /** @description Only for a queue with one, if the key sees groups. */
                                consumerGroup?: string;
                                tenant: string | null;
                                health: components["schemas"]["HealthView"];
                                /** @description Failed attempts, once for each event. */
                                failed: number;
                                undelivered: components["schemas"]["UndeliveredView"];
                                /** @description Events of the topic, matching or not, from the floors or cursors to the end. Not for a tenant's key. */
                                lag?: number;
                                /** @description Dead letters that exist now. */
                                deadLetters: number;
                                /** @description Retries, and the events that wait behind them. */
                                waiting: number;
                            }[];
                        };
                        /** @description Kinds whose lag, health and dead letters are missing. `kafka`: the newest events are missing. */
                        unavailable: ("kafka" | "stream" | "queue" | "webhook" | "batch")[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    CountersController_series: {
        parameters: {
            query?: {
                /** @description How far to look back, rounded up to whole minutes. */
                rangeSeconds?: number;
                /** @description Only this topic and its subscriptions. */
                topic?: string;
                /** @description Only this subscription. Then `published` is 0. */
                subscription?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "at": "2026-03-01T12:00:00.000Z",
                     *           "published": 120,
                     *           "delivered": 95,
                     *           "failed": 5,
                     *           "deadLettered": 0,
                     *           "p50Seconds": 0.012,
                     *           "p99Seconds": 0.18,
                     *           "backlog": 20
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        /** @description One point for each minute, oldest first. The last minute is still running. */
                        data: {
                            /**
                             * Format: date-time
                             * @description The start of the minute.
                             */
                            at: string;
                            /** @description Events that were stored. */
                            published: number;
                            /** @description Events that were delivered, once for each subscription. */
                            delivered: number;
                            /** @description Failed attempts, once for each event. */
                            failed: number;
                            /** @description Events that became dead letters. */
                            deadLettered: number;
                            /** @description The median duration of attempts; null: there were none. */
                            p50Seconds: number | null;
                            /** @description 99 % of the attempts took at most this long. */
                            p99Seconds: number | null;
                            /** @description Undelivered events at the start of the minute, as far as they were counted; null: unknown. */
                            backlog: number | null;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    EventDeliveriesController_deliveries: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Only subscriptions with this result. */
                match?: "matched" | "unknown" | "before-start" | "filtered" | "other-tenant";
                /** @description Only the subscriptions with these ids, separated by commas. */
                subscription?: string;
                /** @description The event's message id. With it, the scope `publish` is enough to see the outcomes. */
                messageId?: string;
            };
            header?: never;
            path: {
                /** @example orders */
                topic: string;
                /** @example 0 */
                partition: number;
                /** @example 41 */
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
                    /**
                     * @example {
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "key": "1042",
                     *       "storedAt": "2026-03-02T09:30:00.000Z",
                     *       "attemptsCompleteSince": "2026-03-02T09:30:00.000Z",
                     *       "totals": {
                     *         "subscriptions": 1,
                     *         "matched": 1,
                     *         "unknown": 0,
                     *         "beforeStart": 0,
                     *         "filtered": 0,
                     *         "otherTenant": 0
                     *       },
                     *       "groups": [
                     *         {
                     *           "id": "shipping-server",
                     *           "state": "passed"
                     *         }
                     *       ],
                     *       "data": [
                     *         {
                     *           "subscription": {
                     *             "id": "mail",
                     *             "kind": "webhook",
                     *             "tenant": null,
                     *             "status": "active"
                     *           },
                     *           "match": {
                     *             "result": "matched",
                     *             "startOffset": 0,
                     *             "filter": {
                     *               "revision": 1,
                     *               "isCurrent": true,
                     *               "clauses": [
                     *                 {
                     *                   "field": "type",
                     *                   "test": "exact",
                     *                   "negated": false,
                     *                   "expected": "\"order.created\"",
                     *                   "found": "\"order.created\""
                     *                 }
                     *               ],
                     *               "moreClauses": 0
                     *             }
                     *           },
                     *           "state": "retrying",
                     *           "reason": null,
                     *           "resultKept": false,
                     *           "finished": false,
                     *           "error": {
                     *             "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *             "message": "No response came in time."
                     *           },
                     *           "next": {
                     *             "step": "attempt",
                     *             "at": "2026-03-02T09:30:30.000Z"
                     *           },
                     *           "deliveredAt": null,
                     *           "attempts": [
                     *             {
                     *               "at": "2026-03-02T09:30:00.000Z",
                     *               "type": "order.created",
                     *               "eventId": "order-1042",
                     *               "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *               "partition": 0,
                     *               "offset": 41,
                     *               "status": "failed",
                     *               "trigger": "schedule",
                     *               "number": 1,
                     *               "durationMs": 15000,
                     *               "responseStatus": null,
                     *               "error": {
                     *                 "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *                 "message": "No response came in time."
                     *               },
                     *               "file": null
                     *             }
                     *           ],
                     *           "hasEarlierAttempts": false
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": {
                        /** @description Null: the log has no readable event at this offset. */
                        messageId: string | null;
                        /** @description The event's key. It and the next two need the scope `consume` or `inspect`. */
                        key: string | null;
                        /** @description Replaces `key` if the key is not text, or is empty. */
                        keyBase64?: string;
                        /**
                         * @description The record has a key and a null value: the key is deleted.
                         * @enum {boolean}
                         */
                        tombstone?: true;
                        /**
                         * Format: date-time
                         * @description The time of the Kafka record.
                         */
                        storedAt: string | null;
                        /**
                         * Format: date-time
                         * @description Earlier attempts may be missing. Null: the attempt log is switched off.
                         */
                        attemptsCompleteSince: string | null;
                        /** @description All of the topic's subscriptions that the key may see, whatever the query selects. */
                        totals: {
                            subscriptions: number;
                            matched: number;
                            unknown: number;
                            beforeStart: number;
                            filtered: number;
                            otherTenant: number;
                        };
                        /** @description The topic's consumer groups, by their commits of a few seconds ago. Empty with `subscription`. */
                        groups: {
                            id: string;
                            /**
                             * @description `passed`: it has committed a later offset, which does not prove that it has handled the event. `stopped`: this is the first event after a commit that has stopped. `unknown`: it has no commit in the partition.
                             * @enum {string}
                             */
                            state: "stopped" | "not-reached" | "unknown" | "passed";
                            /** @description With `not-reached`: it is stopped at this earlier event. */
                            stoppedAtOffset?: number;
                        }[];
                        data: {
                            subscription: {
                                id: string;
                                /** @enum {string} */
                                kind: "stream" | "queue" | "webhook" | "batch";
                                /** @description Null: the operator's. */
                                tenant: string | null;
                                /** @enum {string} */
                                status: "active" | "paused" | "disabled" | "broken";
                                /** @description Only for a queue that gives this group its retries. */
                                consumerGroup?: string;
                            };
                            match: {
                                /** @enum {string} */
                                result: "matched" | "unknown" | "before-start" | "filtered" | "other-tenant";
                                /** @description The subscription's start in the partition. */
                                startOffset: number;
                                /** @description Null: no filter was applied to the event. */
                                filter: {
                                    /** @description The revision that applies at the event's offset. */
                                    revision: number;
                                    /** @description False: the filter has changed since. */
                                    isCurrent: boolean;
                                    /** @description The conditions that decide the result. */
                                    clauses: {
                                        /** @description An attribute, or `data` and a path into the payload. */
                                        field: string;
                                        /** @enum {string} */
                                        test: "exact" | "prefix" | "suffix" | "exists" | "gt" | "gte" | "lt" | "lte" | "arrayContains" | "elemMatch";
                                        /** @description Whether the filter requires the test to fail. */
                                        negated: boolean;
                                        /** @description JSON text, cut if it is long. An array lists alternatives. */
                                        expected: string;
                                        /** @description Like `expected`. Null: the event lacks the field. Needs the scope `consume` or `browse`. */
                                        found?: string | null;
                                    }[];
                                    moreClauses: number;
                                    /**
                                     * @description Why the filter could not look into the payload. `not-decoded`: it has a schema's id, and the topic needs `decode`.
                                     * @enum {string}
                                     */
                                    unreadPayload?: "not-decoded" | "raw" | "undecodable" | "not-json";
                                } | null;
                            };
                            /**
                             * @description `unknown`: Millrace cannot tell. See `reason`.
                             * @enum {string}
                             */
                            state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
                            /**
                             * @description Why it is in this state. Null: there is nothing to add.
                             * @enum {string|null}
                             */
                            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
                            /** @description Nothing more happens to the event unless a user asks for it. */
                            finished: boolean;
                            /** @description Null: nothing more happens, or that is not known. */
                            next: {
                                /** @enum {string} */
                                step: "attempt" | "lease" | "read" | "file" | "lease-end" | "response" | "earlier-event" | "probe" | "resume" | "retry";
                                /**
                                 * Format: date-time
                                 * @description Null: it has no fixed time.
                                 */
                                at: string | null;
                            } | null;
                            /**
                             * Format: date-time
                             * @description The newest success in the attempt log, which follows a second later.
                             */
                            deliveredAt: string | null;
                            /** @description The newest 20, oldest first. */
                            attempts: components["schemas"]["AttemptView"][];
                            hasEarlierAttempts: boolean;
                            /**
                             * @description Only watchers read this stream, so it commits nothing.
                             * @enum {boolean}
                             */
                            isOnlyWatched?: true;
                            error?: components["schemas"]["AttemptFaultView"];
                            /** @description A job's newest progress. It and `result` need the scope `consume` or `browse`. */
                            progress?: unknown;
                            /** @description The result of a completed job, for the queue's `resultSeconds`. */
                            result?: unknown;
                            /** @description True without `result`: the handler returned no value. */
                            resultKept: boolean;
                            /** @description The worker has succeeded, but its result is missing, for this reason. */
                            resultError?: string;
                            /**
                             * @description A dead letter is stored, even if a replay has succeeded.
                             * @enum {boolean}
                             */
                            hasDeadLetter?: true;
                            /** @description The earlier event of the same key and partition. */
                            waitsForOffset?: number;
                            /** @description The later event of the same key and partition. */
                            supersededByOffset?: number;
                            file?: {
                                url: string;
                                /** Format: date-time */
                                writtenAt: string;
                            };
                        }[];
                        /** @description Null: this is the last page. */
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    EventDeliveriesController_waits: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example orders */
                topic: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "waits": [
                 *         {
                 *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                 *           "partition": 0,
                 *           "offset": 41
                 *         }
                 *       ],
                 *       "waitSeconds": 20
                 *     }
                 */
                "application/json": components["schemas"]["WaitsBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "finished": true,
                     *           "outcomes": []
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        /** @description Ask again for the waits that are missing. */
                        data: {
                            id: string;
                            finished: boolean;
                            /** @description As in the deliveries of an event, but `attempts` and `deliveredAt` may be left empty. */
                            outcomes: {
                                subscription: {
                                    id: string;
                                    /** @enum {string} */
                                    kind: "stream" | "queue" | "webhook" | "batch";
                                    /** @description Null: the operator's. */
                                    tenant: string | null;
                                    /** @enum {string} */
                                    status: "active" | "paused" | "disabled" | "broken";
                                    /** @description Only for a queue that gives this group its retries. */
                                    consumerGroup?: string;
                                };
                                match: {
                                    /** @enum {string} */
                                    result: "matched" | "unknown" | "before-start" | "filtered" | "other-tenant";
                                    /** @description The subscription's start in the partition. */
                                    startOffset: number;
                                    /** @description Null: no filter was applied to the event. */
                                    filter: {
                                        /** @description The revision that applies at the event's offset. */
                                        revision: number;
                                        /** @description False: the filter has changed since. */
                                        isCurrent: boolean;
                                        /** @description The conditions that decide the result. */
                                        clauses: {
                                            /** @description An attribute, or `data` and a path into the payload. */
                                            field: string;
                                            /** @enum {string} */
                                            test: "exact" | "prefix" | "suffix" | "exists" | "gt" | "gte" | "lt" | "lte" | "arrayContains" | "elemMatch";
                                            /** @description Whether the filter requires the test to fail. */
                                            negated: boolean;
                                            /** @description JSON text, cut if it is long. An array lists alternatives. */
                                            expected: string;
                                            /** @description Like `expected`. Null: the event lacks the field. Needs the scope `consume` or `browse`. */
                                            found?: string | null;
                                        }[];
                                        moreClauses: number;
                                        /**
                                         * @description Why the filter could not look into the payload. `not-decoded`: it has a schema's id, and the topic needs `decode`.
                                         * @enum {string}
                                         */
                                        unreadPayload?: "not-decoded" | "raw" | "undecodable" | "not-json";
                                    } | null;
                                };
                                /**
                                 * @description `unknown`: Millrace cannot tell. See `reason`.
                                 * @enum {string}
                                 */
                                state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
                                /**
                                 * @description Why it is in this state. Null: there is nothing to add.
                                 * @enum {string|null}
                                 */
                                reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
                                /** @description Nothing more happens to the event unless a user asks for it. */
                                finished: boolean;
                                /** @description Null: nothing more happens, or that is not known. */
                                next: {
                                    /** @enum {string} */
                                    step: "attempt" | "lease" | "read" | "file" | "lease-end" | "response" | "earlier-event" | "probe" | "resume" | "retry";
                                    /**
                                     * Format: date-time
                                     * @description Null: it has no fixed time.
                                     */
                                    at: string | null;
                                } | null;
                                /**
                                 * Format: date-time
                                 * @description The newest success in the attempt log, which follows a second later.
                                 */
                                deliveredAt: string | null;
                                /** @description The newest 20, oldest first. */
                                attempts: components["schemas"]["AttemptView"][];
                                hasEarlierAttempts: boolean;
                                /**
                                 * @description Only watchers read this stream, so it commits nothing.
                                 * @enum {boolean}
                                 */
                                isOnlyWatched?: true;
                                error?: components["schemas"]["AttemptFaultView"];
                                /** @description A job's newest progress. It and `result` need the scope `consume` or `browse`. */
                                progress?: unknown;
                                /** @description The result of a completed job, for the queue's `resultSeconds`. */
                                result?: unknown;
                                /** @description True without `result`: the handler returned no value. */
                                resultKept: boolean;
                                /** @description The worker has succeeded, but its result is missing, for this reason. */
                                resultError?: string;
                                /**
                                 * @description A dead letter is stored, even if a replay has succeeded.
                                 * @enum {boolean}
                                 */
                                hasDeadLetter?: true;
                                /** @description The earlier event of the same key and partition. */
                                waitsForOffset?: number;
                                /** @description The later event of the same key and partition. */
                                supersededByOffset?: number;
                                file?: {
                                    url: string;
                                    /** Format: date-time */
                                    writtenAt: string;
                                };
                            }[];
                            /** @description RFC 9457 problem details. Some codes have additional members. */
                            problem?: {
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
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    EventDeliveriesController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Default: all topics that the key may read. */
                topic?: string;
                /** @description Inclusive. */
                from?: string;
                /** @description Exclusive. Default: now. */
                to?: string;
                /** @description A message id, or a part of an event's id, key, subject, payload, extensions or Kafka headers. A tenant's key searches no headers. */
                q?: string;
                /** @description An event's whole id, key, message id or correlation id. In a large log, this is much quicker than `q`. */
                exact?: string;
                /** @description Only this tenant's events. */
                tenant?: string;
                /** @description Only events of this type. A final `*` stands for any rest. */
                type?: string;
                /** @description A filter expression as JSON. */
                filter?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "storedAt": "2026-03-02T09:30:00.000Z",
                     *           "eventId": "order-1042",
                     *           "source": "/shop",
                     *           "type": "order.created",
                     *           "key": null,
                     *           "tenant": null,
                     *           "excerpt": "{\"order\":1042}"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "searched": {
                     *         "from": "2026-03-02T09:30:00.000Z",
                     *         "to": "2026-03-02T09:30:30.000Z",
                     *         "backTo": "2026-03-02T09:30:00.000Z",
                     *         "topics": 1,
                     *         "skippedTopics": []
                     *       }
                     *     }
                     */
                    "application/json": {
                        data: {
                            /** @example msg_… */
                            messageId: string;
                            /** @description The event's key. Null: it has none, or `keyBase64`. */
                            key: string | null;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            eventId: string;
                            source: string;
                            type: string;
                            partition: number;
                            offset: number;
                            topic: string;
                            tenant: string | null;
                            /**
                             * Format: date-time
                             * @description The time of the Kafka record.
                             */
                            storedAt: string | null;
                            /** @description The payload or the header around `q`, or the payload's start. Null: it is binary. */
                            excerpt: string | null;
                        }[];
                        /** @description Continues the search, also after an empty page. Null: it is complete. */
                        nextCursor: string | null;
                        searched: {
                            /** Format: date-time */
                            from: string;
                            /** Format: date-time */
                            to: string;
                            /**
                             * Format: date-time
                             * @description All topics were searched from `to` back to this time.
                             */
                            backTo: string;
                            topics: number;
                            /** @description This request could not read parts of them. */
                            skippedTopics: string[];
                        };
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    EventDeliveriesController_find: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Default: all topics that the key may read. */
                topic?: string;
                /** @description Inclusive. */
                from?: string;
                /** @description Exclusive. Default: now. */
                to?: string;
            };
            header?: never;
            path: {
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                messageId: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "storedAt": "2026-03-02T09:30:00.000Z",
                     *           "eventId": "order-1042",
                     *           "source": "/shop",
                     *           "type": "order.created",
                     *           "key": null,
                     *           "tenant": null,
                     *           "excerpt": "{\"order\":1042}"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "searched": {
                     *         "from": "2026-03-02T09:30:00.000Z",
                     *         "to": "2026-03-02T09:30:30.000Z",
                     *         "backTo": "2026-03-02T09:30:00.000Z",
                     *         "topics": 1,
                     *         "skippedTopics": []
                     *       }
                     *     }
                     */
                    "application/json": {
                        data: {
                            /** @example msg_… */
                            messageId: string;
                            /** @description The event's key. Null: it has none, or `keyBase64`. */
                            key: string | null;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            eventId: string;
                            source: string;
                            type: string;
                            partition: number;
                            offset: number;
                            topic: string;
                            tenant: string | null;
                            /**
                             * Format: date-time
                             * @description The time of the Kafka record.
                             */
                            storedAt: string | null;
                            /** @description The payload or the header around `q`, or the payload's start. Null: it is binary. */
                            excerpt: string | null;
                        }[];
                        /** @description Continues the search, also after an empty page. Null: it is complete. */
                        nextCursor: string | null;
                        searched: {
                            /** Format: date-time */
                            from: string;
                            /** Format: date-time */
                            to: string;
                            /**
                             * Format: date-time
                             * @description All topics were searched from `to` back to this time.
                             */
                            backTo: string;
                            topics: number;
                            /** @description This request could not read parts of them. */
                            skippedTopics: string[];
                        };
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalDeliveriesController_deliveries: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Default: all. */
                state?: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired";
                /** @description Only events of this type. A final `*` stands for any rest. */
                type?: string;
                /** @description Only the events of the endpoint with this id. */
                endpoint?: string;
                /** @description An event's whole id, key, message id or correlation id. */
                q?: string;
                /** @description Only events at or after this time. */
                since?: string;
                /** @description Only events before this time. */
                until?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "v1.…",
                     *           "endpoint": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "type": "order.created",
                     *           "eventId": "order-1042",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "key": "order-1042",
                     *           "state": "retrying",
                     *           "reason": null,
                     *           "nextAttemptAt": "2026-03-02T09:30:00.000Z",
                     *           "at": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "isPartial": false
                     *     }
                     */
                    "application/json": components["schemas"]["PortalDeliveryPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalDeliveriesController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description `failed` includes `dead`. */
                status?: "completed" | "failed" | "dead" | "released";
                /** @description Only attempts at or after this time. */
                since?: string;
                /** @description Only attempts before this time. */
                until?: string;
                /** @description Searches a webhook's attempts for events of this type. */
                type?: string;
                /** @description Searches them for events with this id. */
                eventId?: string;
                /** @description Searches them for this message id, the header `webhook-id`. */
                messageId?: string;
                /** @description Only the attempts of the endpoint with this id. */
                endpoint?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "status": "failed",
                     *           "final": false,
                     *           "manual": false,
                     *           "number": 1,
                     *           "durationMs": 15000,
                     *           "responseStatus": null,
                     *           "error": {
                     *             "message": "The endpoint did not respond in time.",
                     *             "responseBody": null
                     *           },
                     *           "endpoint": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "type": "order.created",
                     *           "eventId": "order-1042",
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "deliveryId": "v1.…"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "completeSince": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["PortalAttemptPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PortalDeliveriesController_get: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77 */
                id: string;
                /** @example v1.… */
                deliveryId: string;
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
                    /**
                     * @example {
                     *       "id": "v1.…",
                     *       "endpoint": "sub-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "order.created",
                     *       "eventId": "order-1042",
                     *       "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "key": "order-1042",
                     *       "state": "retrying",
                     *       "reason": null,
                     *       "nextAttemptAt": "2026-03-02T09:30:00.000Z",
                     *       "expired": true,
                     *       "request": null,
                     *       "attempts": [
                     *         {
                     *           "at": "2026-03-02T09:30:00.000Z",
                     *           "status": "failed",
                     *           "final": false,
                     *           "manual": false,
                     *           "number": 1,
                     *           "durationMs": 15000,
                     *           "responseStatus": null,
                     *           "error": {
                     *             "message": "The endpoint did not respond in time.",
                     *             "responseBody": null
                     *           }
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["PortalDeliveryView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    GroupsController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                order?: "asc" | "desc";
                sort?: "id" | "state" | "lag";
                /** @description A part of the group's id, in any case. */
                q?: string;
                /** @description Only the groups of this topic, with their figures in it. */
                topic?: string;
                /** @description Only the groups in this state. */
                state?: "inactive" | "unknown" | "healthy" | "falling-behind" | "no-members" | "stuck" | "expiring";
                /** @description `millrace` lists Millrace's own. */
                owner?: "other" | "millrace";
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "shipping-server",
                     *           "owner": "other",
                     *           "muted": false,
                     *           "topicCount": 1,
                     *           "topic": "orders",
                     *           "state": "stuck",
                     *           "message": "Events wait, and it has stopped committing in partition 0. A handler may keep failing on one event.",
                     *           "since": "2026-03-02T09:30:00.000Z",
                     *           "members": 1,
                     *           "lag": 20,
                     *           "isLagComplete": true,
                     *           "lagSeconds": 310,
                     *           "lagTrend": "growing",
                     *           "losesAt": null,
                     *           "stoppedAt": [
                     *             {
                     *               "partition": 0,
                     *               "offset": 41
                     *             }
                     *           ],
                     *           "queue": null,
                     *           "deadLetters": null
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "total": 1,
                     *       "omissions": [],
                     *       "mutedPatterns": []
                     *     }
                     */
                    "application/json": components["schemas"]["ConsumerGroupPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    GroupsController_describe: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example shipping-server */
                group: string;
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
                    /**
                     * @example {
                     *       "id": "shipping-server",
                     *       "owner": "other",
                     *       "muted": false,
                     *       "topicCount": 1,
                     *       "topic": "orders",
                     *       "state": "stuck",
                     *       "message": "Events wait, and it has stopped committing in partition 0. A handler may keep failing on one event.",
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "members": 1,
                     *       "lag": 20,
                     *       "isLagComplete": true,
                     *       "lagSeconds": 310,
                     *       "lagTrend": "growing",
                     *       "losesAt": null,
                     *       "stoppedAt": [
                     *         {
                     *           "partition": 0,
                     *           "offset": 41
                     *         }
                     *       ],
                     *       "queue": null,
                     *       "deadLetters": null,
                     *       "topics": [
                     *         {
                     *           "topic": "orders",
                     *           "state": "stuck",
                     *           "message": "Events wait, and it has stopped committing in partition 0. A handler may keep failing on one event.",
                     *           "since": "2026-03-02T09:30:00.000Z",
                     *           "members": 1,
                     *           "lag": 20,
                     *           "isLagComplete": true,
                     *           "lagSeconds": 310,
                     *           "lagTrend": "growing",
                     *           "losesAt": null,
                     *           "stoppedAt": [
                     *             {
                     *               "partition": 0,
                     *               "offset": 41
                     *             }
                     *           ],
                     *           "queue": null,
                     *           "queues": [],
                     *           "deadLetters": null,
                     *           "perSecond": 0,
                     *           "partitions": {
                     *             "fromQueue": [],
                     *             "fromKafka": [
                     *               0
                     *             ]
                     *           }
                     *         }
                     *       ],
                     *       "kafka": {
                     *         "type": "classic",
                     *         "protocol": "consumer",
                     *         "state": "Stable",
                     *         "coordinator": 1,
                     *         "members": [
                     *           {
                     *             "id": "shipping-7f3a",
                     *             "instanceId": null,
                     *             "clientId": "shipping",
                     *             "host": "10.0.0.7",
                     *             "partitionCount": 1
                     *           }
                     *         ]
                     *       },
                     *       "omissions": []
                     *     }
                     */
                    "application/json": {
                        id: string;
                        /** @enum {string} */
                        owner: "other" | "millrace";
                        muted: boolean;
                        topicCount: number;
                        /** @description The topic in the worst state, to which `message` refers. */
                        topic: string | null;
                        /** @enum {string} */
                        state: "inactive" | "unknown" | "healthy" | "falling-behind" | "no-members" | "stuck" | "expiring";
                        /** @description What the state means for this group. */
                        message: string | null;
                        /**
                         * Format: date-time
                         * @description When the state began, as far as Millrace has seen.
                         */
                        since: string | null;
                        /** @description Null: unknown. */
                        members: number | null;
                        /** @description Offsets after its commits. Null: unknown. */
                        lag: number | null;
                        /** @description False if Kafka has withheld a commit or the end of a partition. */
                        isLagComplete: boolean;
                        /** @description The age of the oldest event that waits for it. */
                        lagSeconds: number | null;
                        /** @enum {string} */
                        lagTrend: "growing" | "steady" | "shrinking";
                        /**
                         * Format: date-time
                         * @description With `expiring`: when retention may delete a waiting event.
                         */
                        losesAt: string | null;
                        /** @description The first waiting event of each partition of `topic` whose commit has stopped, longest wait first. The culprit can be a later event of the same batch. */
                        stoppedAt: {
                            partition: number;
                            offset: number;
                        }[];
                        /** @description The queue that gives it retries; of several, the worst. Null: it has none. */
                        queue: {
                            id: string;
                            /**
                             * @description Null: its module does not respond.
                             * @enum {string|null}
                             */
                            state: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled" | null;
                            message: string | null;
                        } | null;
                        /** @description Those of its queues. Null: it has none, or they are unknown. */
                        deadLetters: number | null;
                        /** @description The worst one first. */
                        topics: components["schemas"]["ConsumerGroupTopicView"][];
                        /** @description Only for a key with the scope `admin`, and while Kafka lists the group. */
                        kafka: {
                            /** @description `classic`, `consumer` (KIP-848), `share` or `streams`. */
                            type: string;
                            /** @description Such as `consumer` or `connect`. Empty if it only stores offsets. */
                            protocol: string;
                            /** @description Kafka's word, such as `Stable`, `Empty` or `PreparingRebalance`. */
                            state: string;
                            /** @description The broker that manages the group. */
                            coordinator: number;
                            members: {
                                id: string;
                                /** @description The id of a static member. */
                                instanceId: string | null;
                                clientId: string;
                                host: string;
                                /** @description Null if its assignment is not that of a consumer. */
                                partitionCount: number | null;
                            }[] | null;
                        } | null;
                        /** @description Sentences on what may be missing, and why. */
                        omissions: string[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    GroupsController_partitions: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                order?: "asc" | "desc";
                sort?: "topic" | "members" | "lag";
            };
            header?: never;
            path: {
                /** @example shipping-server */
                group: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "members": [
                     *             "shipping-7f3a"
                     *           ],
                     *           "committedOffset": 41,
                     *           "endOffset": 61,
                     *           "lag": 20
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "total": 1,
                     *       "omissions": []
                     *     }
                     */
                    "application/json": {
                        data: {
                            topic: string;
                            partition: number;
                            /** @description The ids of those that read it: in a share group, several. */
                            members: string[];
                            /** @description For a share group, its start offset. */
                            committedOffset: number | null;
                            /** @description The high watermark. */
                            endOffset: number | null;
                            /** @description Null without a commit or a known end. Kafka counts that of a share group. */
                            lag: number | null;
                        }[];
                        nextCursor: string | null;
                        /** @description The length of the whole list. */
                        total: number;
                        /** @description Sentences on what may be missing, and why. */
                        omissions: string[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    GroupsController_mute: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example shipping-server */
                group: string;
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    GroupsController_unmute: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example shipping-server */
                group: string;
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ListsController_subscriptions: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                order?: "asc" | "desc";
                sort?: "id" | "health" | "delivered" | "errorRate" | "backlog" | "lastDelivery";
                /** @description Only those whose id, name, topic, tenant, webhook host or URL of files contains this text, in any case. */
                q?: string;
                /** @description Only subscriptions of this topic. */
                topic?: string;
                /** @description Only those of this tenant. */
                tenant?: string;
                /** @description Only those of this kind. */
                kind?: "stream" | "queue" | "webhook" | "batch";
                /** @description Only those whose health has this state. */
                health?: "healthy" | "behind" | "failing" | "stalled" | "paused" | "disabled";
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "id": "billing",
                     *           "name": null,
                     *           "kind": "webhook",
                     *           "topic": "orders",
                     *           "tenant": null,
                     *           "target": "billing.example.com",
                     *           "health": {
                     *             "state": "healthy",
                     *             "reason": null,
                     *             "message": null,
                     *             "since": "2026-03-02T09:30:00.000Z",
                     *             "losesAt": null,
                     *             "lastGap": null
                     *           },
                     *           "undelivered": {
                     *             "events": 2,
                     *             "isExact": true
                     *           },
                     *           "backlog": 2,
                     *           "delivered": 120,
                     *           "failed": 5,
                     *           "deadLetters": 0,
                     *           "errorRate": 0.04,
                     *           "trend": [
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6
                     *           ],
                     *           "lastDeliveredAt": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "total": 1,
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "unavailable": []
                     *     }
                     */
                    "application/json": components["schemas"]["SubscriptionFiguresPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ListsController_topics: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                order?: "asc" | "desc";
                sort?: "name" | "published" | "sizeBytes" | "subscriptions";
                /** @description A part of the name, in any case. */
                q?: string;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "name": "orders",
                     *           "kafkaTopicId": "MkU3OEVBNTcwNTJENDM2Qg",
                     *           "partitions": 3,
                     *           "managed": true,
                     *           "checkSchemas": false,
                     *           "enforceSchemas": false,
                     *           "requireSchemas": false,
                     *           "maxEventBytes": 1048576,
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "published": 120,
                     *           "trend": [
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6,
                     *             6
                     *           ],
                     *           "sizeBytes": 65536,
                     *           "subscriptions": 1
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "total": 1,
                     *       "since": "2026-03-02T09:30:00.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["TopicFiguresPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    MapController_get: {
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
                    /**
                     * @example {
                     *       "since": "2026-03-02T09:30:00.000Z",
                     *       "nodes": [
                     *         {
                     *           "id": "queue:payments",
                     *           "kind": "queue",
                     *           "name": "payments",
                     *           "state": "healthy",
                     *           "count": 1,
                     *           "forTenants": false,
                     *           "message": null,
                     *           "perSecond": 2.5,
                     *           "deadLetters": 0
                     *         },
                     *         {
                     *           "id": "topic:orders",
                     *           "kind": "topic",
                     *           "name": "orders",
                     *           "state": null,
                     *           "count": 1,
                     *           "forTenants": false,
                     *           "message": null,
                     *           "perSecond": 2.5,
                     *           "deadLetters": 0
                     *         }
                     *       ],
                     *       "edges": [
                     *         {
                     *           "from": "topic:orders",
                     *           "to": "queue:payments",
                     *           "perSecond": 2.5,
                     *           "learntFrom": "definition"
                     *         }
                     *       ],
                     *       "omissions": []
                     *     }
                     */
                    "application/json": {
                        /**
                         * Format: date-time
                         * @description The rates of topics and subscriptions count from this time.
                         */
                        since: string;
                        nodes: {
                            /** @description Unique on this map. */
                            id: string;
                            /** @enum {string} */
                            kind: "source" | "schedule" | "topic" | "stream" | "queue" | "webhook" | "batch" | "group";
                            /** @description Its name or id. Null: the box stands for `count` of its kind. */
                            name: string | null;
                            count: number;
                            /** @description Whether the box stands for those of tenants. */
                            forTenants: boolean;
                            /**
                             * @description The worst in the box. Null: a topic, or unknown.
                             * @enum {string|null}
                             */
                            state: "inactive" | "unknown" | "healthy" | "paused" | "behind" | "falling-behind" | "disabled" | "failing" | "no-members" | "stalled" | "stuck" | "expiring" | null;
                            /** @description Why it is in that state. */
                            message: string | null;
                            /** @description Events per second, on average. Null: unknown. */
                            perSecond: number | null;
                            deadLetters: number;
                        }[];
                        edges: {
                            from: string;
                            to: string;
                            /** @description Events per second, on average. Null: unknown. */
                            perSecond: number | null;
                            /**
                             * @description `kafka`: a group's commits or partitions. `events`: recent events name this subscription in `causationsubscription`. That is their publisher's claim, and the rate is an estimate.
                             * @enum {string}
                             */
                            learntFrom: "definition" | "kafka" | "events";
                            /**
                             * @description Only on an arrow to a consumer group that is not healthy in this topic.
                             * @enum {string}
                             */
                            state?: "inactive" | "unknown" | "healthy" | "paused" | "behind" | "falling-behind" | "disabled" | "failing" | "no-members" | "stalled" | "stuck" | "expiring";
                        }[];
                        /** @description Sentences on what may be missing, and why. */
                        omissions: string[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    TimelinesController_get: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Each tenant has its own correlation ids. Empty: omit all tenants. */
                tenant?: string;
                /** @description Only the deliveries of these subscriptions, separated by commas. */
                subscription?: string;
                /** @description Default: `folded`, which omits repetitions, but no failure. */
                view?: "folded" | "all" | "failed";
                /** @description The message id of the event with which the first page begins. */
                from?: string;
                /** @description `ended` ignores reminders that are due later. */
                reminderSeconds?: number;
            };
            header?: never;
            path: {
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                correlationId: string;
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
                    /**
                     * @example {
                     *       "correlationId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "tenant": null,
                     *       "otherTenants": [],
                     *       "complete": false,
                     *       "ended": false,
                     *       "totals": {
                     *         "events": 6,
                     *         "dead": 0,
                     *         "expired": 0,
                     *         "retrying": 0,
                     *         "running": 0,
                     *         "waiting": 0,
                     *         "unknown": 0,
                     *         "delayed": 0,
                     *         "completed": 0
                     *       },
                     *       "truncated": false,
                     *       "skippedTopics": [],
                     *       "unavailableModules": [],
                     *       "data": [],
                     *       "nextCursor": "WzAsIiIsMF0"
                     *     }
                     */
                    "application/json": {
                        correlationId: string;
                        tenant: string | null;
                        /** @description Up to 100 tenants with a timeline of their own for this id. */
                        otherTenants: string[];
                        /** @description False: the search goes on, and `data` is empty. Continue with the cursor. */
                        complete: boolean;
                        /** @description Millrace has no more work for the events and subscriptions that the key sees. */
                        ended: boolean;
                        /** @description All events, and those in each state. */
                        totals: {
                            events: number;
                            dead: number;
                            expired: number;
                            retrying: number;
                            running: number;
                            waiting: number;
                            unknown: number;
                            delayed: number;
                            completed: number;
                        };
                        /** @description The chain is too large, so events are missing. */
                        truncated: boolean;
                        /** @description Millrace could not read parts of them. */
                        skippedTopics: string[];
                        /** @description They have not replied. */
                        unavailableModules: string[];
                        /** @description Depth first: each event comes before those that it has caused. */
                        data: {
                            messageId: string;
                            /** @description At depth 0, this cause is not in the timeline. */
                            causationId: string | null;
                            depth: number;
                            topic: string;
                            tenant: string | null;
                            eventId: string;
                            source: string;
                            type: string;
                            /** @description The subscription that the event names as its publisher. */
                            publishedBy: string | null;
                            /**
                             * @description The first of these that one of its deliveries has. A reminder is `delayed` until it is published, or `dead`.
                             * @enum {string}
                             */
                            state: "dead" | "expired" | "retrying" | "running" | "waiting" | "unknown" | "delayed" | "completed";
                            /**
                             * @description Why it is in this state. Null: there is nothing to add.
                             * @enum {string|null}
                             */
                            reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
                            /**
                             * Format: date-time
                             * @description When it was stored, or is due.
                             */
                            at: string;
                            /** @description A reminder has none until it is published. */
                            position?: {
                                partition: number;
                                offset: number;
                            };
                            /** @description How often the topic has it. A failed or running copy stands for all. */
                            copies: number;
                            /** @description The start of the payload. */
                            excerpt: string | null;
                            reminder?: {
                                /** Format: date-time */
                                scheduledAt: string;
                                error: string | null;
                            };
                            /** @description Up to ten, failed ones first. */
                            deliveries: {
                                subscription: {
                                    id: string;
                                    /** @enum {string} */
                                    kind: "stream" | "queue" | "webhook" | "batch";
                                    /** @description Null: the operator's. */
                                    tenant: string | null;
                                    /** @enum {string} */
                                    status: "active" | "paused" | "disabled" | "broken";
                                    /** @description Only for a queue that gives this group its retries. */
                                    consumerGroup?: string;
                                };
                                /**
                                 * @description `unknown`: Millrace cannot tell. See `reason`.
                                 * @enum {string}
                                 */
                                state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
                                /**
                                 * @description Why it is in this state. Null: there is nothing to add.
                                 * @enum {string|null}
                                 */
                                reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
                                /** @description Null: nothing more happens, or that is not known. */
                                next: {
                                    /** @enum {string} */
                                    step: "attempt" | "lease" | "read" | "file" | "lease-end" | "response" | "earlier-event" | "probe" | "resume" | "retry";
                                    /**
                                     * Format: date-time
                                     * @description Null: it has no fixed time.
                                     */
                                    at: string | null;
                                } | null;
                                error?: components["schemas"]["AttemptFaultView"];
                                /**
                                 * Format: date-time
                                 * @description The newest success in the attempt log, which follows a second later.
                                 */
                                deliveredAt: string | null;
                                /** @description False also while a queue has yet to publish its outcome or dead letter, or a successor in another chain has not ended. */
                                finished: boolean;
                                failed: boolean;
                                /** @description The start of the response to a webhook's last failed attempt. */
                                answer?: string;
                                /** @description The newest three, oldest first. */
                                attempts: components["schemas"]["AttemptView"][];
                            }[];
                            /** @description The event's own list of deliveries has them. */
                            moreDeliveries: number;
                            /** @description Up to ten consumer groups, stopped ones first. They count neither for `state` nor for `ended`. */
                            groups: {
                                id: string;
                                /**
                                 * @description `passed`: it has committed a later offset, which does not prove that it has handled the event. `stopped`: this is the first event after a commit that has stopped. `unknown`: it has no commit in the partition.
                                 * @enum {string}
                                 */
                                state: "stopped" | "not-reached" | "unknown" | "passed";
                                /** @description With `not-reached`: it is stopped at this earlier event. */
                                stoppedAtOffset?: number;
                            }[];
                            moreGroups: number;
                            /** @description The view omits so many events between this one and the next. */
                            foldedAfter: number;
                        }[];
                        /** @description Null: this is the last page. */
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    WebhookDeliveriesController_list: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Default: all. */
                state?: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired";
                /** @description Only events of this type. A final `*` stands for any rest. */
                type?: string;
                /** @description Only those of the failure group with this id. */
                group?: string;
            };
            header?: never;
            path: {
                /** @example mail */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "eventId": "order-1042",
                     *           "source": "/shop",
                     *           "tenant": null,
                     *           "type": "order.created",
                     *           "key": null,
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "state": "retrying",
                     *           "reason": null,
                     *           "attempts": 1,
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "startedAt": "2026-03-02T09:30:00.000Z",
                     *           "finishedAt": null,
                     *           "nextAttemptAt": "2026-03-02T09:30:30.000Z",
                     *           "error": {
                     *             "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *             "message": "No response came in time."
                     *           },
                     *           "data": {
                     *             "orderId": "1042",
                     *             "total": 59.9
                     *           }
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "isPartial": false
                     *     }
                     */
                    "application/json": components["schemas"]["DeliveryPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    WebhookDeliveriesController_get: {
        parameters: {
            query?: {
                /** @description With `offset`: one event. */
                partition?: number;
                /** @description With `partition`: one event. */
                offset?: number;
                /** @description The topic of `partition` and `offset`, if the webhook has several. */
                topic?: string;
                /** @description With the publisher's own id: its source. Default: `/topics/{topic}`. */
                source?: string;
                /** @description With the publisher's own id: its tenant. Default: the subscription's. */
                tenant?: string;
            };
            header?: never;
            path: {
                /** @example mail */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                deliveryId: string;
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
                    /**
                     * @example {
                     *       "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "eventId": "order-1042",
                     *       "source": "/shop",
                     *       "tenant": null,
                     *       "type": "order.created",
                     *       "key": null,
                     *       "topic": "orders",
                     *       "partition": 0,
                     *       "offset": 41,
                     *       "state": "retrying",
                     *       "reason": null,
                     *       "attempts": 1,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "startedAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null,
                     *       "nextAttemptAt": "2026-03-02T09:30:30.000Z",
                     *       "error": {
                     *         "code": "WEBHOOKS.TIMEOUT_HEADERS",
                     *         "message": "No response came in time."
                     *       },
                     *       "data": {
                     *         "orderId": "1042",
                     *         "total": 59.9
                     *       },
                     *       "request": {
                     *         "rebuilt": true,
                     *         "method": "POST",
                     *         "url": "https://example.com/hooks",
                     *         "headers": [
                     *           {
                     *             "name": "webhook-id",
                     *             "value": "msg_4kq5vx2mt7bn6cr3slw3zpa2de"
                     *           },
                     *           {
                     *             "name": "webhook-signature",
                     *             "value": "[hidden]"
                     *           }
                     *         ],
                     *         "body": "{\"type\":\"order.created\",\"timestamp\":\"2026-03-02T09:30:00.000Z\",\"data\":{\"orderId\":\"1042\",\"total\":59.9}}",
                     *         "bodyEncoding": "utf8",
                     *         "bodyBytes": 102,
                     *         "bodyTruncated": false
                     *       },
                     *       "event": {
                     *         "specversion": "1.0",
                     *         "id": "order-1042",
                     *         "source": "/shop",
                     *         "type": "order.created",
                     *         "time": "2026-03-02T09:30:00.000Z",
                     *         "partitionkey": "1042",
                     *         "data": {
                     *           "orderId": "1042",
                     *           "total": 59.9
                     *         }
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["DeliveryView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ClusterController_read: {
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
                    /**
                     * @example {
                     *       "id": "MkU3OEVBNTcwNTJENDM2Qg",
                     *       "metadataStore": "kraft",
                     *       "controller": 1,
                     *       "brokers": [
                     *         {
                     *           "id": 1,
                     *           "state": "up",
                     *           "address": "kafka-1:9092",
                     *           "rack": null,
                     *           "leaders": 4,
                     *           "replicas": 4,
                     *           "disks": [
                     *             {
                     *               "path": "/data",
                     *               "isOnline": true,
                     *               "usedBytes": 4096,
                     *               "totalBytes": 100000000000,
                     *               "freeBytes": 60000000000
                     *             }
                     *           ]
                     *         }
                     *       ],
                     *       "quorum": {
                     *         "leader": 1,
                     *         "epoch": 3,
                     *         "highWatermark": 812,
                     *         "nodes": [
                     *           {
                     *             "id": 1,
                     *             "role": "leader",
                     *             "endOffset": 812,
                     *             "lag": 0,
                     *             "isBehind": false,
                     *             "caughtUpAt": "2026-03-02T09:30:00.000Z"
                     *           }
                     *         ]
                     *       },
                     *       "topicCount": 1,
                     *       "partitions": {
                     *         "healthy": 4,
                     *         "underReplicated": 0,
                     *         "belowMinimum": 0,
                     *         "offline": 0
                     *       },
                     *       "warnings": [],
                     *       "observedAt": "2026-03-02T09:30:00.000Z",
                     *       "omissions": []
                     *     }
                     */
                    "application/json": {
                        id: string | null;
                        /**
                         * @description With ZooKeeper, Kafka has no quorum.
                         * @enum {string|null}
                         */
                        metadataStore: "kraft" | "zookeeper" | null;
                        /** @description The active controller. Null if none is known. */
                        controller: number | null;
                        brokers: {
                            id: number;
                            /**
                             * @description `unreachable`: Kafka lists it, but it does not respond.
                             * @enum {string}
                             */
                            state: "up" | "unreachable" | "down";
                            address: string | null;
                            rack: string | null;
                            /** @description The number of partitions that it leads. */
                            leaders: number;
                            /** @description The number of partitions of which it has a copy. */
                            replicas: number;
                            disks: {
                                path: string;
                                isOnline: boolean;
                                /** @description The size of the replicas in this directory. */
                                usedBytes: number;
                                /** @description The size of its volume. */
                                totalBytes: number | null;
                                /** @description The free space of its volume. */
                                freeBytes: number | null;
                            }[] | null;
                        }[];
                        quorum: {
                            leader: number;
                            /** @description Rises with each election. */
                            epoch: number;
                            /** @description A majority has the metadata log up to this offset. */
                            highWatermark: number;
                            nodes: {
                                id: number;
                                /**
                                 * @description An observer does not vote.
                                 * @enum {string}
                                 */
                                role: "leader" | "follower" | "observer";
                                /** @description Null if it has not fetched from this leader. */
                                endOffset: number | null;
                                /** @description The records of the metadata log that it lacks. */
                                lag: number | null;
                                /** @description Whether it has not caught up with this leader in the last 5 s. */
                                isBehind: boolean;
                                /**
                                 * Format: date-time
                                 * @description When it last had all records.
                                 */
                                caughtUpAt: string | null;
                            }[];
                        } | null;
                        topicCount: number;
                        /** @description Each partition counts once, in its worst state. */
                        partitions: {
                            healthy: number;
                            underReplicated: number;
                            belowMinimum: number;
                            offline: number;
                        };
                        /** @description Settings that put acknowledged events at risk. */
                        warnings: string[];
                        /**
                         * Format: date-time
                         * @description When Millrace asked Kafka.
                         */
                        observedAt: string;
                        /** @description Facts that Kafka did not return. Their fields are null. */
                        omissions: {
                            /** @enum {string} */
                            part: "brokers" | "configs" | "quorum" | "disks" | "groups" | "members" | "lag";
                            /** @enum {string} */
                            reason: "unavailable" | "unsupported" | "forbidden";
                            detail: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ClusterController_permissions: {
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
                    /**
                     * @example {
                     *       "missing": [
                     *         {
                     *           "resource": "topic",
                     *           "name": "orders",
                     *           "pattern": "literal",
                     *           "operations": [
                     *             "Read"
                     *           ],
                     *           "isRequired": true,
                     *           "detail": "Read on the topic \"orders\""
                     *         }
                     *       ],
                     *       "isComplete": true
                     *     }
                     */
                    "application/json": {
                        missing: {
                            /** @enum {string} */
                            resource: "topic" | "group";
                            name: string;
                            /** @enum {string} */
                            pattern: "literal" | "prefixed";
                            operations: ("Create" | "Read" | "Write" | "Delete" | "Alter" | "DescribeConfigs" | "AlterConfigs")[];
                            /** @description False for Write on an adopted topic, which only publishing needs. */
                            isRequired: boolean;
                            /** @description The same in words. */
                            detail: string;
                        }[];
                        /** @description False if Kafka did not say what it allows on some resource. */
                        isComplete: boolean;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ClusterController_topics: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                order?: "asc" | "desc";
                /** @description A part of the name, in any case. */
                q?: string;
                /** @description Whose topics to list. */
                owner?: "catalog" | "millrace" | "kafka" | "other";
                /** @description Only those in this state. */
                state?: "offline" | "below-minimum" | "under-replicated" | "healthy";
                sort?: "name" | "owner" | "state" | "partitionCount" | "replicationFactor" | "minInSyncReplicas" | "sizeBytes";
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "name": "orders",
                     *           "owner": "catalog",
                     *           "adoptable": false,
                     *           "state": "healthy",
                     *           "partitionCount": 4,
                     *           "replicationFactor": 3,
                     *           "minInSyncReplicas": 2,
                     *           "sizeBytes": 4096
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "total": 1,
                     *       "observedAt": "2026-03-02T09:30:00.000Z",
                     *       "omissions": []
                     *     }
                     */
                    "application/json": {
                        data: {
                            name: string;
                            /** @enum {string} */
                            owner: "catalog" | "millrace" | "kafka" | "other";
                            /** @description Whether it belongs to another program, and is not internal. */
                            adoptable: boolean;
                            /**
                             * @description The state of its worst partition.
                             * @enum {string}
                             */
                            state: "offline" | "below-minimum" | "under-replicated" | "healthy";
                            partitionCount: number;
                            replicationFactor: number;
                            minInSyncReplicas: number | null;
                            /** @description The sum of the known sizes of its partitions. */
                            sizeBytes: number | null;
                        }[];
                        nextCursor: string | null;
                        /** @description The number of rows on all pages. */
                        total: number;
                        /**
                         * Format: date-time
                         * @description When Millrace asked Kafka.
                         */
                        observedAt: string;
                        /** @description Facts that Kafka did not return. Their fields are null. */
                        omissions: {
                            /** @enum {string} */
                            part: "brokers" | "configs" | "quorum" | "disks" | "groups" | "members" | "lag";
                            /** @enum {string} */
                            reason: "unavailable" | "unsupported" | "forbidden";
                            detail: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    ClusterController_partitions: {
        parameters: {
            query?: {
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
                order?: "asc" | "desc";
                /** @description A part of the name, in any case. */
                q?: string;
                /** @description Whose topics to list. */
                owner?: "catalog" | "millrace" | "kafka" | "other";
                /** @description Only those in this state. */
                state?: "offline" | "below-minimum" | "under-replicated" | "healthy";
                sort?: "topic" | "state" | "leader" | "inSyncReplicas" | "sizeBytes";
                /** @description The whole name of a topic. */
                topic?: string;
                /** @description A broker with a replica. */
                broker?: number;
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "owner": "catalog",
                     *           "state": "under-replicated",
                     *           "leader": 1,
                     *           "leaderEpoch": 2,
                     *           "replicas": [
                     *             3,
                     *             1,
                     *             2
                     *           ],
                     *           "followers": [
                     *             3,
                     *             2
                     *           ],
                     *           "inSyncReplicas": [
                     *             1,
                     *             2
                     *           ],
                     *           "offlineReplicas": [
                     *             3
                     *           ],
                     *           "sizeBytes": 1024
                     *         }
                     *       ],
                     *       "nextCursor": null,
                     *       "total": 1,
                     *       "observedAt": "2026-03-02T09:30:00.000Z",
                     *       "omissions": []
                     *     }
                     */
                    "application/json": {
                        data: {
                            topic: string;
                            partition: number;
                            /** @enum {string} */
                            owner: "catalog" | "millrace" | "kafka" | "other";
                            /** @enum {string} */
                            state: "offline" | "below-minimum" | "under-replicated" | "healthy";
                            /** @description Null while the partition is offline. */
                            leader: number | null;
                            leaderEpoch: number;
                            /** @description The brokers that have a copy. The first is the preferred leader. */
                            replicas: number[];
                            /** @description The replicas except the leader. */
                            followers: number[];
                            inSyncReplicas: number[];
                            offlineReplicas: number[];
                            /** @description The size of its largest replica. */
                            sizeBytes: number | null;
                        }[];
                        nextCursor: string | null;
                        /** @description The number of rows on all pages. */
                        total: number;
                        /**
                         * Format: date-time
                         * @description When Millrace asked Kafka.
                         */
                        observedAt: string;
                        /** @description Facts that Kafka did not return. Their fields are null. */
                        omissions: {
                            /** @enum {string} */
                            part: "brokers" | "configs" | "quorum" | "disks" | "groups" | "members" | "lag";
                            /** @enum {string} */
                            reason: "unavailable" | "unsupported" | "forbidden";
                            detail: string;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example subscriptions */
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
                content: {
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "contract": "catalog.topic.deleted.v1",
                     *           "key": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "origin": {
                     *             "topic": "millrace.catalog.topic.deleted.v1",
                     *             "partition": 0,
                     *             "offset": 3
                     *           },
                     *           "errorCode": "TRANSPORT.HANDLER_TIMED_OUT",
                     *           "errorMessage": "The handler took too long.",
                     *           "attempts": 5,
                     *           "at": "2026-03-02T09:30:00.000Z"
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["DeadLetterPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example subscriptions */
                module: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "ids": [
                 *         "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["RedriveInput"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "results": [
                     *         {
                     *           "index": 0,
                     *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        results: {
                            index: number;
                            id: string;
                            ok?: boolean;
                            problem?: {
                                [key: string]: unknown;
                            };
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "max": 10,
                 *       "waitSeconds": 20,
                 *       "leaseSeconds": 30
                 *     }
                 */
                "application/json": components["schemas"]["ReceiveBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "messages": [
                     *         {
                     *           "receipt": "AZyt…",
                     *           "deliveryCount": 1,
                     *           "leaseExpiresAt": "2026-03-02T09:30:30.000Z",
                     *           "leaseSeconds": 30,
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "key": "1042",
                     *           "event": {
                     *             "specversion": "1.0",
                     *             "id": "order-1042",
                     *             "source": "/shop",
                     *             "type": "order.created",
                     *             "time": "2026-03-02T09:30:00.000Z",
                     *             "partitionkey": "1042",
                     *             "data": {
                     *               "orderId": "1042",
                     *               "total": 59.9
                     *             }
                     *           }
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        messages: {
                            /** @description Names this delivery in `ack`, `nack` and the others. */
                            receipt: string;
                            /** @description The number of this attempt. A release does not raise it, nor does a lost lease under `retry.maxLostLeases`. */
                            deliveryCount: number;
                            /**
                             * Format: date-time
                             * @description The time of the first delivery, from the second one on.
                             */
                            firstDeliveredAt?: string;
                            /**
                             * @description If this delivery fails, the message is a dead letter.
                             * @enum {boolean}
                             */
                            lastDelivery?: true;
                            /** @description The newest progress that an earlier delivery has saved. */
                            progress?: unknown;
                            /** Format: date-time */
                            leaseExpiresAt: string;
                            /** @description The length of the lease, for a worker whose clock may differ. */
                            leaseSeconds: number;
                            /**
                             * @description Its leases have expired, so it may crash workers. The response has no other message. Run nothing beside it.
                             * @enum {boolean}
                             */
                            alone?: true;
                            /**
                             * @description For `followers`: start it only after the message before it has succeeded, and acknowledge it only with or after that one. Otherwise release it, with or before that one.
                             * @enum {boolean}
                             */
                            follows?: true;
                            /** @description With `payload: record`: the Kafka record. `event` then has no data. */
                            record?: {
                                /** @description Unix milliseconds. */
                                timestamp: number;
                                /** @description Base64. */
                                key: string | null;
                                /** @description Base64. */
                                value: string | null;
                                /** @description Each header's name, and its value as base64 or null. Names may repeat. */
                                headers: (string | null)[][];
                            };
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description The event's key, if it is text. */
                            key?: string;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: {
                                [key: string]: unknown;
                            };
                        }[];
                        /** @description With messages: how long a worker may collect their acks without holding up other messages. */
                        ackDelayMs?: number;
                        /**
                         * @description With messages: the worker may go on with others before their acks are saved.
                         * @enum {boolean}
                         */
                        mayPrefetch?: true;
                        /**
                         * @description For `max: 0` without `prefetch`: a message is ready. Another worker may take it first.
                         * @enum {boolean}
                         */
                        ready?: true;
                        /** @description With messages of a queue that keeps results or has an `outcomeTopic`: the largest `result` of an ack. */
                        maxResultBytes?: number;
                        /**
                         * @description Why there are none.
                         * @enum {string}
                         */
                        status?: "paused" | "disabled" | "stalled";
                        /**
                         * @description Why there are none although messages wait.
                         * @enum {string}
                         */
                        reason?: "no-reader" | "no-progress" | "partition-offline" | "registry-unavailable" | "too-many-pending" | "too-many-failures" | "too-many-leased" | "too-many-waiting" | "key-blocked" | "storage-full" | "outcomes-unsent" | "rate-limit" | "limited";
                        /** @description The reason in words, and how to end it. */
                        message?: string;
                        /** @description The result for each receipt in `ack`, and then for each in `nack`. Each is final. */
                        results?: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: {
                                [key: string]: unknown;
                            };
                            /** @description The ack counts, but its result is not kept, for this reason. */
                            resultError?: string;
                            /**
                             * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                             * @enum {boolean}
                             */
                            cancelled?: true;
                        }[];
                    };
                    /** @example <length of the JSON><JSON><payloads> */
                    "application/vnd.millrace.jobs": string;
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "receipts": [
                 *         "AZyt…"
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["AckBody"];
            };
        };
        responses: {
            /** @description The result for each receipt, in the same order: `ok` or a `problem`. If all failed, the response has the status of the first problem. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "results": [
                     *         {
                     *           "index": 0,
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: {
                                [key: string]: unknown;
                            };
                            /** @description The ack counts, but its result is not kept, for this reason. */
                            resultError?: string;
                            /**
                             * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                             * @enum {boolean}
                             */
                            cancelled?: true;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "receipts": [
                 *         "AZyt…"
                 *       ],
                 *       "delaySeconds": 60,
                 *       "reason": "The bank does not respond."
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "results": [
                     *         {
                     *           "index": 0,
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: {
                                [key: string]: unknown;
                            };
                            /** @description The ack counts, but its result is not kept, for this reason. */
                            resultError?: string;
                            /**
                             * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                             * @enum {boolean}
                             */
                            cancelled?: true;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "receipts": [
                 *         "AZyt…"
                 *       ]
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "results": [
                     *         {
                     *           "index": 0,
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: {
                                [key: string]: unknown;
                            };
                            /** @description The ack counts, but its result is not kept, for this reason. */
                            resultError?: string;
                            /**
                             * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                             * @enum {boolean}
                             */
                            cancelled?: true;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "receipts": [
                 *         "AZyt…"
                 *       ],
                 *       "leaseSeconds": 120
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "results": [
                     *         {
                     *           "index": 0,
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: {
                                [key: string]: unknown;
                            };
                            /** @description The ack counts, but its result is not kept, for this reason. */
                            resultError?: string;
                            /**
                             * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                             * @enum {boolean}
                             */
                            cancelled?: true;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "receipts": [
                 *         "AZyt…"
                 *       ],
                 *       "reason": "The card has expired."
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "results": [
                     *         {
                     *           "index": 0,
                     *           "ok": true
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        results: {
                            index: number;
                            /** @enum {boolean} */
                            ok?: true;
                            problem?: {
                                [key: string]: unknown;
                            };
                            /** @description The ack counts, but its result is not kept, for this reason. */
                            resultError?: string;
                            /**
                             * @description For `extend`: the message is cancelled. Stop the work, and then release it.
                             * @enum {boolean}
                             */
                            cancelled?: true;
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    QueuesController_heartbeat: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "partitions": [
                 *         {
                 *           "partition": 0,
                 *           "epoch": 0
                 *         }
                 *       ]
                 *     }
                 */
                "application/json": components["schemas"]["HeartbeatBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "reasonToWait": null,
                     *       "mayReadKafka": true,
                     *       "rules": {
                     *         "ordering": "key-or-partition",
                     *         "maxAttempts": 6,
                     *         "firstBackoffSeconds": 1
                     *       },
                     *       "ignoresHeaders": false,
                     *       "isFailing": false,
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "epoch": 0,
                     *           "state": "known",
                     *           "offset": 41,
                     *           "until": 57,
                     *           "unfinished": [
                     *             [
                     *               41,
                     *               8350247
                     *             ]
                     *           ],
                     *           "startOffset": 0,
                     *           "topicId": "7f3a9c52-1d4e-4b8a-9e61-2c5d8f0b7a13",
                     *           "isTroubled": true,
                     *           "leased": 0
                     *         }
                     *       ],
                     *       "moved": []
                     *     }
                     */
                    "application/json": {
                        /** @description It differs if the queue was deleted and created again. */
                        uid: string;
                        /** @description Why the member must not read Kafka while Millrace is away, such as `is paused`. */
                        reasonToWait: string | null;
                        /** @description Whether a member may read Kafka for a partition without trouble. */
                        mayReadKafka: boolean;
                        /** @description The settings that a member obeys while it reads Kafka. */
                        rules: {
                            /** @enum {string} */
                            ordering: "none" | "key" | "key-or-partition" | "partition";
                            maxAttempts: number | null;
                            firstBackoffSeconds: number;
                        };
                        /** @description Whether the topic has `cloudEventsHeaders: ignore`. */
                        ignoresHeaders: boolean;
                        /** @description Whether an open circuit breaker has held these partitions back for 3 s. False in a pause. */
                        isFailing: boolean;
                        partitions: {
                            partition: number;
                            /** @description It changes with each seek, purge and move. */
                            epoch: number;
                            /**
                             * @description `new`: no member has reported an epoch yet. `known`: the group knows this epoch. `sought`: a seek or a purge has come since, and wins over any commit. `seeking`: a seek or a move is under way.
                             * @enum {string}
                             */
                            state: "new" | "known" | "sought" | "seeking";
                            /** @description The lowest unfinished offset. Commit it. */
                            offset: number;
                            /** @description All messages before it are finished, except for `unfinished`. */
                            until: number;
                            /** @description Each entry has an offset. It may also have the lowest 24 bits of the FNV-1a hash of that record's key, and then includes the later records with that hash. */
                            unfinished: number[][];
                            /** @description The lowest offset to which the member may move the queue. */
                            startOffset: number;
                            /** @description Kafka's id of the topic. It is part of a plain record's message id. */
                            topicId: string;
                            /** @description The topic's `tenantFrom` and `typeFrom`, if it has ever had one. From `data` on, a plain record's value is never an event. */
                            attributeRules?: {
                                tenant?: {
                                    header?: string;
                                    field?: string;
                                    /** @description The first offset to which it applies. */
                                    offset: number;
                                    /** @description It also applies to the records of later leaders. */
                                    leaderEpoch?: number;
                                    /** @description The earliest timestamp to which it applies, in Unix ms. */
                                    time?: number;
                                };
                                type?: {
                                    header?: string;
                                    field?: string;
                                    /** @description The first offset to which it applies. */
                                    offset: number;
                                    /** @description It also applies to the records of later leaders. */
                                    leaderEpoch?: number;
                                    /** @description The earliest timestamp to which it applies, in Unix ms. */
                                    time?: number;
                                };
                                data?: {
                                    header?: string;
                                    field?: string;
                                    /** @description The first offset to which it applies. */
                                    offset: number;
                                    /** @description It also applies to the records of later leaders. */
                                    leaderEpoch?: number;
                                    /** @description The earliest timestamp to which it applies, in Unix ms. */
                                    time?: number;
                                };
                            };
                            /** @description Whether a job needs the queue: it has failed, has a long lease or was sent again, or a cancelled or dead one lies ahead. */
                            isTroubled: boolean;
                            /** @description Messages whose leases have run for more than about a second. */
                            leased: number;
                        }[];
                        /** @description The partitions whose moves were accepted. Each gets a new epoch soon. */
                        moved: number[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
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
                    /**
                     * @example {
                     *       "messages": [
                     *         {
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "key": "1042",
                     *           "event": {
                     *             "specversion": "1.0",
                     *             "id": "order-1042",
                     *             "source": "/shop",
                     *             "type": "order.created",
                     *             "time": "2026-03-02T09:30:00.000Z",
                     *             "partitionkey": "1042",
                     *             "data": {
                     *               "orderId": "1042",
                     *               "total": 59.9
                     *             }
                     *           }
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        messages: {
                            /** @description With `payload: record`: the Kafka record. `event` then has no data. */
                            record?: {
                                /** @description Unix milliseconds. */
                                timestamp: number;
                                /** @description Base64. */
                                key: string | null;
                                /** @description Base64. */
                                value: string | null;
                                /** @description Each header's name, and its value as base64 or null. Names may repeat. */
                                headers: (string | null)[][];
                            };
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description The event's key, if it is text. */
                            key?: string;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: {
                                [key: string]: unknown;
                            };
                        }[];
                        topic?: string;
                        /** @description A 16-bit checksum of the filter, for the Node client. */
                        filterDigest?: number;
                        /** @description Limits for each tenant. They do not apply to events without a tenant. Null: none. */
                        perTenant?: components["schemas"]["GroupLimitView"] | null;
                        /** @description Limits for each key of a tenant. They do not apply to events without a key. Null: none. */
                        perKey?: components["schemas"]["GroupLimitView"] | null;
                        /** @description Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off. */
                        debounce?: components["schemas"]["DebounceView"] | null;
                        /** @description How long the result of an acknowledged message is kept. Null: results are not kept. */
                        resultSeconds?: number | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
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
                    /**
                     * @example {
                     *       "waiting": 9,
                     *       "waitingInOrder": 0,
                     *       "unread": 0,
                     *       "running": 3,
                     *       "delayed": 0,
                     *       "retrying": 0,
                     *       "backlog": 12,
                     *       "undelivered": {
                     *         "events": 12,
                     *         "isExact": true
                     *       },
                     *       "dead": 0,
                     *       "isEmpty": false,
                     *       "oldestAgeSeconds": 4,
                     *       "workers": 1
                     *     }
                     */
                    "application/json": {
                        waiting: number;
                        delayed: number;
                        running: number;
                        retrying: number;
                        dead: number;
                        /** @description For a queue with `priorities`: how many of the waiting jobs that it has read have each. */
                        waitingByPriority?: {
                            high: number;
                            normal: number;
                            low: number;
                        };
                        /** @description Those of `waiting` that are behind an earlier event of their key. */
                        waitingInOrder: number;
                        /** @description Offsets of the topic that the filter has not seen yet; 0 for a tenant's key. */
                        unread: number;
                        /** @description Messages that workers have or can get: the figure to scale workers by. */
                        backlog: number;
                        /** @description How long the oldest unfinished message has been due; 0 if none is due. */
                        oldestAgeSeconds: number;
                        /** @description With `outcomeTopic`: outcomes that it does not have yet. */
                        unsentOutcomes?: number;
                        /** @description Workers that have asked for jobs in the last ten seconds, by their names. One without a free slot does not ask. */
                        workers?: number;
                        /** @description With `consumerGroup`: the partitions whose jobs no member takes. `unread` has the group's lag there. */
                        readFromKafka?: number[];
                        /** @description Events that wait for `perTenant` or `perKey`. They are among the waiting ones. */
                        limited?: number;
                        /** @description The 20 tenants and keys with the most such events, as of about a second ago. */
                        limitedGroups?: {
                            /** @enum {string} */
                            limit: "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond";
                            tenant: string | null;
                            /** @description Its first 200 bytes. Null for a tenant's limit, and for the scope `read`. */
                            key: string | null;
                            waiting: number;
                        }[];
                        /**
                         * Format: date-time
                         * @description The newest event that `perTenant` did not apply to.
                         */
                        lastWithoutTenantAt?: string;
                        /**
                         * Format: date-time
                         * @description The newest event that `perKey` or `debounce` did not apply to.
                         */
                        lastWithoutKeyAt?: string;
                        oneOwner?: {
                            /** @description This subscription, or another of its kind. Its limit keeps their topic in one process. */
                            subscription: string;
                            /** @enum {string} */
                            setting: "perTenant" | "perKey" | "concurrency" | "priorities";
                        };
                        /** @description It certainly has no waiting, delayed, running or retrying job. */
                        isEmpty: boolean;
                        undelivered: components["schemas"]["UndeliveredView"];
                        /** @description Records that their schema could not decode. Repeats count again. Absent if there are none. */
                        undecodable?: {
                            /** @description Those that it got as bytes. */
                            events: number;
                            /** @description Those that its filter on `data` has skipped. */
                            skipped?: number;
                            /** Format: date-time */
                            lastAt: string;
                        };
                        /** @description Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show. */
                        isCaughtUp?: boolean;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    QueueJobsController_list: {
        parameters: {
            query?: {
                /** @description Default: all states, newest first. */
                state?: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired";
                /** @description Only those of the failure group with this id. */
                group?: string;
                /** @description Only jobs of this type. */
                type?: string;
                /** @description Only jobs of this tenant. */
                tenant?: string;
                /** @description Only jobs with this key. */
                key?: string;
                /** @description Only jobs that were added with this priority. */
                priority?: "high" | "normal" | "low";
                limit?: number;
                /** @description `nextCursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @example payments */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "eventId": "order-1042",
                     *           "source": "/topics/orders",
                     *           "tenant": null,
                     *           "type": "order.created",
                     *           "key": null,
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "data": {
                     *             "orderId": "1042",
                     *             "total": 59.9
                     *           },
                     *           "state": "running",
                     *           "reason": null,
                     *           "attempts": 1,
                     *           "maxAttempts": 10,
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "startedAt": "2026-03-02T09:30:30.000Z",
                     *           "finishedAt": null,
                     *           "nextAttemptAt": null,
                     *           "error": null,
                     *           "resultKept": false
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["JobPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    QueueJobsController_get: {
        parameters: {
            query?: {
                /** @description The event's source. Default: /topics/{topic}. */
                source?: string;
                /** @description The event's tenant. Default: that of the queue, or none. */
                tenant?: string;
                /** @description See `offset`. */
                partition?: number;
                /** @description From publishing, with `partition`. It replaces the search, `source` and `tenant`. The id `-` then stands for any. */
                offset?: number;
                /** @description Waits for the end. */
                waitSeconds?: number;
                /** @description The `version` of the last response. Any change then ends the wait. */
                after?: string;
            };
            header?: never;
            path: {
                /** @example payments */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                jobId: string;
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
                    /**
                     * @example {
                     *       "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "eventId": "order-1042",
                     *       "source": "/topics/orders",
                     *       "tenant": null,
                     *       "type": "order.created",
                     *       "key": null,
                     *       "topic": "orders",
                     *       "partition": 0,
                     *       "offset": 41,
                     *       "data": {
                     *         "orderId": "1042",
                     *         "total": 59.9
                     *       },
                     *       "state": "running",
                     *       "reason": null,
                     *       "attempts": 1,
                     *       "maxAttempts": 10,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "startedAt": "2026-03-02T09:30:30.000Z",
                     *       "finishedAt": null,
                     *       "nextAttemptAt": null,
                     *       "error": null,
                     *       "resultKept": false,
                     *       "version": "5d41402abc4b2a76"
                     *     }
                     */
                    "application/json": components["schemas"]["JobView"] | components["schemas"]["JobProgressView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    QueueJobsController_cancel: {
        parameters: {
            query?: {
                /** @description The event's source. Default: /topics/{topic}. */
                source?: string;
                /** @description The event's tenant. Default: that of the queue, or none. */
                tenant?: string;
                /** @description See `offset`. */
                partition?: number;
                /** @description From publishing, with `partition`. It replaces the search, `source` and `tenant`. The id `-` then stands for any. */
                offset?: number;
            };
            header?: never;
            path: {
                /** @example payments */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                jobId: string;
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
                    /**
                     * @example {
                     *       "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "eventId": "order-1042",
                     *       "source": "/topics/orders",
                     *       "tenant": null,
                     *       "type": "order.created",
                     *       "key": null,
                     *       "topic": "orders",
                     *       "partition": 0,
                     *       "offset": 41,
                     *       "data": {
                     *         "orderId": "1042",
                     *         "total": 59.9
                     *       },
                     *       "state": "running",
                     *       "reason": "cancelling",
                     *       "attempts": 1,
                     *       "maxAttempts": 10,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "startedAt": "2026-03-02T09:30:30.000Z",
                     *       "finishedAt": null,
                     *       "nextAttemptAt": null,
                     *       "error": null,
                     *       "resultKept": false
                     *     }
                     */
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    QueueJobsController_reject: {
        parameters: {
            query?: {
                /** @description The event's source. Default: /topics/{topic}. */
                source?: string;
                /** @description The event's tenant. Default: that of the queue, or none. */
                tenant?: string;
                /** @description See `offset`. */
                partition?: number;
                /** @description From publishing, with `partition`. It replaces the search, `source` and `tenant`. The id `-` then stands for any. */
                offset?: number;
            };
            header?: never;
            path: {
                /** @example payments */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                jobId: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "reason": "The order has no customer."
                 *     }
                 */
                "application/json": components["schemas"]["RejectJobBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *       "eventId": "order-1042",
                     *       "source": "/topics/orders",
                     *       "tenant": null,
                     *       "type": "order.created",
                     *       "key": null,
                     *       "topic": "orders",
                     *       "partition": 0,
                     *       "offset": 41,
                     *       "data": {
                     *         "orderId": "1042",
                     *         "total": 59.9
                     *       },
                     *       "state": "dead",
                     *       "reason": null,
                     *       "attempts": 1,
                     *       "maxAttempts": 10,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "startedAt": "2026-03-02T09:30:30.000Z",
                     *       "finishedAt": "2026-03-02T09:30:30.000Z",
                     *       "nextAttemptAt": null,
                     *       "error": {
                     *         "code": "QUEUES.REJECTED",
                     *         "message": "The order has no customer."
                     *       },
                     *       "resultKept": false
                     *     }
                     */
                    "application/json": components["schemas"]["JobView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    QueueJobsController_token: {
        parameters: {
            query?: {
                /** @description The event's source. Default: /topics/{topic}. */
                source?: string;
                /** @description The event's tenant. Default: that of the queue, or none. */
                tenant?: string;
                /** @description See `offset`. */
                partition?: number;
                /** @description From publishing, with `partition`. It replaces the search, `source` and `tenant`. The id `-` then stands for any. */
                offset?: number;
            };
            header?: never;
            path: {
                /** @example payments */
                id: string;
                /** @example msg_4kq5vx2mt7bn6cr3slw3zpa2de */
                jobId: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "expiresInSeconds": 30
                 *     }
                 */
                "application/json": components["schemas"]["ReadTokenBody"];
            };
        };
        responses: {
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "token": "mrt_…",
                     *       "expiresAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["ReadTokenView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            202: {
                headers: {
                    /** @description URL of the operation, relative to the request's URL. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "op-queue-019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "subscriptionUid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "type": "purge",
                     *       "status": "running",
                     *       "total": 1,
                     *       "delivered": 0,
                     *       "failed": 0,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "finishedAt": null,
                     *       "partitions": [
                     *         {
                     *           "partition": 0,
                     *           "from": 30,
                     *           "to": 42
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": components["schemas"]["StartedSeekView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    PurgeController_purgeStates: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "states": [
                 *         "waiting",
                 *         "delayed"
                 *       ],
                 *       "type": "order.created"
                 *     }
                 */
                "application/json": components["schemas"]["PurgeJobsBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "count": 12,
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": {
                        /** @description The jobs that this step has cancelled, or would cancel. */
                        count: number;
                        /** @description Null: the purge is complete. */
                        nextCursor: string | null;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    WaitsController_wait: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example payments */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "waits": [
                 *         {
                 *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                 *           "jobId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                 *           "partition": 0,
                 *           "offset": 41
                 *         }
                 *       ],
                 *       "waitSeconds": 20
                 *     }
                 */
                "application/json": components["schemas"]["JobWaitsBody"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "finished": true,
                     *           "job": {
                     *             "state": "completed",
                     *             "reason": null,
                     *             "result": "paid",
                     *             "resultKept": true,
                     *             "error": null
                     *           }
                     *         }
                     *       ]
                     *     }
                     */
                    "application/json": {
                        /** @description Ask again for the waits that are missing. */
                        data: {
                            id: string;
                            finished: boolean;
                            job?: {
                                /**
                                 * @description `unknown`: Millrace cannot tell. See `reason`.
                                 * @enum {string}
                                 */
                                state: "waiting" | "delayed" | "running" | "retrying" | "completed" | "dead" | "cancelled" | "skipped" | "expired" | "unknown";
                                /**
                                 * @description Why it is in this state. Null: there is nothing to add.
                                 * @enum {string|null}
                                 */
                                reason: "breaker" | "backlog" | "no-reader" | "destination" | "perTenant.concurrency" | "perTenant.maxPerSecond" | "perKey.concurrency" | "perKey.maxPerSecond" | "paused" | "disabled" | "broken" | "ordering" | "cancelling" | "removed" | "superseded" | "not-matched" | "unreadable" | "not-recorded" | "unavailable" | null;
                                /** @description The handler's value, for the queue's `resultSeconds`. */
                                result?: unknown;
                                /** @description True without a `result`: the handler has returned no value. */
                                resultKept: boolean;
                                /** @description Why the result of a completed job is missing. */
                                resultError?: string;
                                error: {
                                    code: string;
                                    message: string;
                                } | null;
                            };
                            /** @description RFC 9457 problem details. Some codes have additional members. */
                            problem?: {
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
                        }[];
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                status?: "running" | "done" | "failed" | "cancelled";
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "id": "revenue",
                     *           "topic": "orders",
                     *           "from": "earliest",
                     *           "to": "latest",
                     *           "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *           "name": null,
                     *           "tenant": null,
                     *           "status": "running",
                     *           "slices": {
                     *             "total": 1,
                     *             "pending": 1,
                     *             "leased": 0,
                     *             "done": 0,
                     *             "failed": 0
                     *           },
                     *           "offsets": {
                     *             "total": 42,
                     *             "done": 0,
                     *             "failed": 0
                     *           },
                     *           "gaps": {
                     *             "count": 0,
                     *             "offsets": 0
                     *           },
                     *           "remainingSeconds": null,
                     *           "files": null,
                     *           "folderUrl": null,
                     *           "error": null,
                     *           "createdAt": "2026-03-02T09:30:00.000Z",
                     *           "endedAt": null
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["BatchJobPageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /**
                 * @example {
                 *       "id": "revenue",
                 *       "topic": "orders",
                 *       "from": "earliest",
                 *       "to": "latest"
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "id": "revenue",
                     *       "topic": "orders",
                     *       "from": "earliest",
                     *       "to": "latest",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": null,
                     *       "tenant": null,
                     *       "status": "running",
                     *       "slices": {
                     *         "total": 1,
                     *         "pending": 1,
                     *         "leased": 0,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "offsets": {
                     *         "total": 42,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "gaps": {
                     *         "count": 0,
                     *         "offsets": 0
                     *       },
                     *       "remainingSeconds": null,
                     *       "files": null,
                     *       "folderUrl": null,
                     *       "error": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "endedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["BatchJobView"];
                };
            };
            /** @description The offsets and slices are fixed. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "id": "revenue",
                     *       "topic": "orders",
                     *       "from": "earliest",
                     *       "to": "latest",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": null,
                     *       "tenant": null,
                     *       "status": "running",
                     *       "slices": {
                     *         "total": 1,
                     *         "pending": 1,
                     *         "leased": 0,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "offsets": {
                     *         "total": 42,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "gaps": {
                     *         "count": 0,
                     *         "offsets": 0
                     *       },
                     *       "remainingSeconds": null,
                     *       "files": null,
                     *       "folderUrl": null,
                     *       "error": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "endedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["BatchJobView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "id": "revenue",
                     *       "topic": "orders",
                     *       "from": "earliest",
                     *       "to": "latest",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": null,
                     *       "tenant": null,
                     *       "status": "running",
                     *       "slices": {
                     *         "total": 1,
                     *         "pending": 1,
                     *         "leased": 0,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "offsets": {
                     *         "total": 42,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "gaps": {
                     *         "count": 0,
                     *         "offsets": 0
                     *       },
                     *       "remainingSeconds": null,
                     *       "files": null,
                     *       "folderUrl": null,
                     *       "error": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "endedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["BatchJobView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                status?: "pending" | "leased" | "done" | "failed";
            };
            header?: never;
            path: {
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "number": 0,
                     *           "status": "leased",
                     *           "partition": 0,
                     *           "fromOffset": 0,
                     *           "toOffset": 42,
                     *           "nextOffset": 0,
                     *           "epoch": 1,
                     *           "leaseExpiresAt": "2026-03-02T09:30:30.000Z",
                     *           "result": null,
                     *           "error": null,
                     *           "gaps": []
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["SlicePageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "data": [
                     *         {
                     *           "partition": 0,
                     *           "fromOffset": 0,
                     *           "toOffset": 42,
                     *           "name": "….parquet",
                     *           "url": "s3://lake/….parquet",
                     *           "events": 42,
                     *           "sizeBytes": 4210
                     *         }
                     *       ],
                     *       "nextCursor": null
                     *     }
                     */
                    "application/json": components["schemas"]["ExportFilePageView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "id": "revenue",
                     *       "topic": "orders",
                     *       "from": "earliest",
                     *       "to": "latest",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": null,
                     *       "tenant": null,
                     *       "status": "running",
                     *       "slices": {
                     *         "total": 1,
                     *         "pending": 1,
                     *         "leased": 0,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "offsets": {
                     *         "total": 42,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "gaps": {
                     *         "count": 0,
                     *         "offsets": 0
                     *       },
                     *       "remainingSeconds": null,
                     *       "files": null,
                     *       "folderUrl": null,
                     *       "error": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "endedAt": null
                     *     }
                     */
                    "application/json": components["schemas"]["BatchJobView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "id": "revenue",
                     *       "topic": "orders",
                     *       "from": "earliest",
                     *       "to": "latest",
                     *       "uid": "019cade1-6a40-7c3e-9d52-6f1b0a8e4c77",
                     *       "name": null,
                     *       "tenant": null,
                     *       "status": "cancelled",
                     *       "slices": {
                     *         "total": 1,
                     *         "pending": 1,
                     *         "leased": 0,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "offsets": {
                     *         "total": 42,
                     *         "done": 0,
                     *         "failed": 0
                     *       },
                     *       "gaps": {
                     *         "count": 0,
                     *         "offsets": 0
                     *       },
                     *       "remainingSeconds": null,
                     *       "files": null,
                     *       "folderUrl": null,
                     *       "error": null,
                     *       "createdAt": "2026-03-02T09:30:00.000Z",
                     *       "endedAt": "2026-03-02T09:30:30.000Z"
                     *     }
                     */
                    "application/json": components["schemas"]["BatchJobView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "status": "running",
                     *       "lease": "MDE5…",
                     *       "slice": {
                     *         "number": 0,
                     *         "status": "leased",
                     *         "partition": 0,
                     *         "fromOffset": 0,
                     *         "toOffset": 42,
                     *         "nextOffset": 0,
                     *         "epoch": 1,
                     *         "leaseExpiresAt": "2026-03-02T09:30:30.000Z",
                     *         "result": null,
                     *         "error": null,
                     *         "gaps": []
                     *       }
                     *     }
                     */
                    "application/json": components["schemas"]["ClaimView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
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
                    /**
                     * @example {
                     *       "events": [
                     *         {
                     *           "messageId": "msg_4kq5vx2mt7bn6cr3slw3zpa2de",
                     *           "topic": "orders",
                     *           "partition": 0,
                     *           "offset": 41,
                     *           "key": "1042",
                     *           "event": {
                     *             "specversion": "1.0",
                     *             "id": "order-1042",
                     *             "source": "/shop",
                     *             "type": "order.created",
                     *             "time": "2026-03-02T09:30:00.000Z",
                     *             "partitionkey": "1042",
                     *             "data": {
                     *               "orderId": "1042",
                     *               "total": 59.9
                     *             }
                     *           }
                     *         }
                     *       ],
                     *       "gaps": [],
                     *       "nextOffset": 42,
                     *       "done": true
                     *     }
                     */
                    "application/json": {
                        /** @description In the order of their offsets. Any page may be empty. */
                        events: {
                            /** @description The same for every delivery of the event. */
                            messageId: string;
                            topic: string;
                            partition: number;
                            offset: number;
                            /** @description The event's key, if it is text. */
                            key?: string;
                            /** @description Replaces `key` if the key is not text, or is empty. */
                            keyBase64?: string;
                            /**
                             * @description The record has a key and a null value: the key is deleted.
                             * @enum {boolean}
                             */
                            tombstone?: true;
                            /** @description CloudEvents 1.0, JSON format. */
                            event: {
                                [key: string]: unknown;
                            };
                        }[];
                        /** @description Offsets that were gone when the job read them. `toOffset` is exclusive. */
                        gaps: {
                            fromOffset: number;
                            toOffset: number;
                            /** @enum {string} */
                            reason: "expired" | "truncated" | "deleted" | "unreadable" | "withheld";
                        }[];
                        /** @description The start of the next page. */
                        nextOffset: number;
                        /** @description Whether this is the last page of the slice. */
                        done: boolean;
                    };
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "lease": "MDE5…",
                 *       "nextOffset": 20,
                 *       "result": {
                 *         "revenue": 1198
                 *       }
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "number": 0,
                     *       "status": "leased",
                     *       "partition": 0,
                     *       "fromOffset": 0,
                     *       "toOffset": 42,
                     *       "nextOffset": 20,
                     *       "epoch": 1,
                     *       "leaseExpiresAt": "2026-03-02T09:30:30.000Z",
                     *       "result": {
                     *         "revenue": 1198
                     *       },
                     *       "error": null,
                     *       "gaps": []
                     *     }
                     */
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "lease": "MDE5…",
                 *       "result": {
                 *         "revenue": 1198
                 *       }
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "number": 0,
                     *       "status": "done",
                     *       "partition": 0,
                     *       "fromOffset": 0,
                     *       "toOffset": 42,
                     *       "nextOffset": 42,
                     *       "epoch": 1,
                     *       "leaseExpiresAt": null,
                     *       "result": {
                     *         "revenue": 1198
                     *       },
                     *       "error": null,
                     *       "gaps": []
                     *     }
                     */
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    JobWorkersController_release: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example revenue */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "lease": "MDE5…"
                 *     }
                 */
                "application/json": components["schemas"]["LeaseBody"];
            };
        };
        responses: {
            /** @description The slice is free. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example {
                     *       "number": 0,
                     *       "status": "pending",
                     *       "partition": 0,
                     *       "fromOffset": 0,
                     *       "toOffset": 42,
                     *       "nextOffset": 0,
                     *       "epoch": 1,
                     *       "leaseExpiresAt": null,
                     *       "result": null,
                     *       "error": null,
                     *       "gaps": []
                     *     }
                     */
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
                /** @example revenue */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "lease": "MDE5…",
                 *       "error": "An order has no currency."
                 *     }
                 */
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
                    /**
                     * @example {
                     *       "number": 0,
                     *       "status": "failed",
                     *       "partition": 0,
                     *       "fromOffset": 0,
                     *       "toOffset": 42,
                     *       "nextOffset": 0,
                     *       "epoch": 1,
                     *       "leaseExpiresAt": null,
                     *       "result": null,
                     *       "error": "An order has no currency.",
                     *       "gaps": []
                     *     }
                     */
                    "application/json": components["schemas"]["SliceView"];
                };
            };
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    receiveWebhookByGet: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example stripe */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Stored now or earlier, or a handshake. The body is empty for most providers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /** @example <Response/> */
                    "text/xml": string;
                };
            };
            /** @description The same for Discord, or a handshake of Standard Webhooks. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The signature or token is missing, wrong or too old. */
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
            /** @description No source has this id. */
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
            /** @description The provider does not use this method. */
            405: {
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
            /** @description The body did not arrive within the source's `timeoutSeconds`. */
            408: {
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
            /** @description The body exceeds the source's `maxBodyBytes`, or the topic's limit. */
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
            /** @description The body is compressed. */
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
            /** @description The source's budget is used up. See Retry-After. */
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
            /** @description The event may not be stored. Send it again. */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
    receiveWebhook: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @example stripe */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "id": "evt_1",
                 *       "type": "invoice.paid"
                 *     }
                 */
                "application/json": unknown;
            };
        };
        responses: {
            /** @description Stored now or earlier, or a handshake. The body is empty for most providers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /** @example <Response/> */
                    "text/xml": string;
                };
            };
            /** @description The same for Discord, or a handshake of Standard Webhooks. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description The signature or token is missing, wrong or too old. */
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
            /** @description No source has this id. */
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
            /** @description The provider does not use this method. */
            405: {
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
            /** @description The body did not arrive within the source's `timeoutSeconds`. */
            408: {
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
            /** @description The body exceeds the source's `maxBodyBytes`, or the topic's limit. */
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
            /** @description The body is compressed. */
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
            /** @description The source's budget is used up. See Retry-After. */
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
            /** @description The event may not be stored. Send it again. */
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
            /** @description An error; docs/reference/errors.md explains the codes. */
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
