import { Module } from '@nestjs/common';

import { schemasState, topicsState } from '#kafka/contracts/catalog.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { tableSource } from '#kafka/transport/state/table-source.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import {
  SUBSCRIPTION_KIND,
  SubscriptionDirectory,
} from '#kits/subscriptions/subscription-directory.js';
import { topicSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordLostChange } from '#kits/telemetry/audit/lost-changes.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { schemaStateOf } from './domain/event-schema.js';
import { topicStateOf } from './domain/topic.js';
import { AdoptableTopicsController } from './http/adoptable-topics.controller.js';
import { ExamplesController } from './http/examples.controller.js';
import { PortalCatalogueController } from './http/portal.controller.js';
import { SchemasController } from './http/schemas.controller.js';
import { TopicsController } from './http/topics.controller.js';
import { TopicsHandlers } from './kafka/topics.handlers.js';
import { CreateCatalog1798588800011 } from './persistence/migrations/1798588800011-create-catalog.js';
import { KeepDigitsOfExamples1798588800233 } from './persistence/migrations/1798588800233-keep-digits-of-examples.js';
import { AddAttributeSources1798588800300 } from './persistence/migrations/1798588800300-add-attribute-sources.js';
import { RememberSchemaStarts1798588800301 } from './persistence/migrations/1798588800301-remember-schema-starts.js';
import { SchemaSubjectEntity } from './persistence/schema-subject.entity.js';
import { SchemaVersionEntity } from './persistence/schema-version.entity.js';
import { SchemaStore, withSchema } from './persistence/schema.store.js';
import { TopicEntity } from './persistence/topic.entity.js';
import { TopicStore } from './persistence/topic.store.js';
import { KafkaTopics } from './provisioning/kafka-topics.js';
import { SchemaStarts } from './provisioning/schema-starts.js';
import { TopicIntents } from './provisioning/topic-intents.js';
import { TopicReconciler } from './provisioning/topic-reconciler.js';
import { ChangeTopic } from './use-cases/change-topic.js';
import { CheckDependents } from './use-cases/check-dependents.js';
import { CheckHeaderChange } from './use-cases/check-header-change.js';
import { CheckTopicUsers } from './use-cases/check-topic-users.js';
import { CreateTopic } from './use-cases/create-topic.js';
import { DeleteTopic } from './use-cases/delete-topic.js';
import { FindCopiedHeaders } from './use-cases/find-copied-headers.js';
import { InspectTopics } from './use-cases/inspect-topics.js';
import { ManageSchemas } from './use-cases/manage-schemas.js';
import { NoteSampledAttributes } from './use-cases/note-sampled-attributes.js';
import { PutSchema } from './use-cases/put-schema.js';
import { PutTopic } from './use-cases/put-topic.js';
import { ReconcileTopics } from './use-cases/reconcile-topics.js';
import { SendExample } from './use-cases/send-example.js';
import { WarnOfCopiedHeaders } from './use-cases/warn-of-copied-headers.js';

/** Topics, and the types and schemas of their events. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'catalog',
      hostsProbe: true,
      entities: [TopicEntity, SchemaSubjectEntity, SchemaVersionEntity],
      migrations: [
        CreateTransport1798588800001,
        CreateCatalog1798588800011,
        KeepDigitsOfExamples1798588800233,
        AddAttributeSources1798588800300,
        RememberSchemaStarts1798588800301,
      ],
    }),
    TransportModule.forModule({ module: 'catalog', sendsRequests: true }),
  ],
  controllers: [
    TopicsController,
    AdoptableTopicsController,
    SchemasController,
    ExamplesController,
    PortalCatalogueController,
    TopicsHandlers,
  ],
  providers: [
    ChangeTopic,
    CheckDependents,
    CheckHeaderChange,
    CheckTopicUsers,
    CreateTopic,
    ManageSchemas,
    DeleteTopic,
    FindCopiedHeaders,
    NoteSampledAttributes,
    SchemaStarts,
    InspectTopics,
    KafkaTopics,
    LogPositions,
    PutSchema,
    PutTopic,
    ReconcileTopics,
    SchemaStore,
    SendExample,
    SubscriptionDirectory,
    { provide: SUBSCRIPTION_KIND, useValue: 'webhook' },
    TopicIntents,
    TopicStore,
    TopicReconciler,
    WarnOfCopiedHeaders,
    // A schema may be large.
    tableSource(
      schemasState,
      SchemaSubjectEntity,
      schemaStateOf,
      (tx, change) => {
        const { topicUid: uid, topic: name, type: eventType } = change.state;
        recordLostChange(tx, change, topicSubject({ uid, name }), { eventType });
      },
      {
        pageSize: 50,
        where: withSchema,
      },
    ),
    tableSource(
      topicsState,
      TopicEntity,
      topicStateOf,
      (tx, change) => recordLostChange(tx, change, topicSubject(change.state)),
      { where: { status: 'active' } },
    ),
  ],
})
export class CatalogModule {}
