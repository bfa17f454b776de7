import { Module } from '@nestjs/common';

import { streamHealthReported } from '#kafka/contracts/health.contracts.js';
import { streamRequests } from '#kafka/contracts/streams.contracts.js';
import { SchemaRegistryModule } from '#kits/schema-registry/schema-registry.module.js';
import { SubscriptionKitModule } from '#kits/subscriptions/subscription-kit.module.js';
import { raiseEpochsIn } from '#lib/database/failover/heartbeat-table.js';
import { readSilentPeers } from '#lib/net/silent-peers.js';
import { BrowseController } from './http/browse.controller.js';
import { ReadTokensController } from './http/read-tokens.controller.js';
import { StreamResponder } from './http/stream-responder.js';
import { StreamsController } from './http/streams.controller.js';
import { TryFilterController } from './http/try-filter.controller.js';
import { SILENT_PEERS, UnresponsiveClients } from './http/unresponsive-clients.js';
import { StreamsHandlers } from './kafka/streams.handlers.js';
import { GapStore } from './persistence/gap.store.js';
import { InstanceStore } from './persistence/instance.store.js';
import { LeaseStore } from './persistence/lease.store.js';
import { CreateStreams1798588800014 } from './persistence/migrations/1798588800014-create-streams.js';
import { PositionStore } from './persistence/position.store.js';
import { streamTables } from './persistence/stream-tables.js';
import { WatchedStore } from './persistence/watched.store.js';
import { BrowseStart } from './reading/browse-start.js';
import { LeaseKeeper } from './reading/lease-keeper.js';
import { LeaseProof } from './reading/lease-proof.js';
import { RangeStart } from './reading/range-start.js';
import { ReaderFactory } from './reading/reader-factory.js';
import { ReaderKeys } from './reading/reader-keys.js';
import { Readers } from './reading/readers.js';
import { SkipCommitter } from './reading/skip-committer.js';
import { StreamAdapter } from './reading/stream-adapter.js';
import { defaultStreamLimits, STREAM_LIMITS } from './reading/stream-limits.js';
import { TopicWatch } from './reading/topic-watch.js';
import { Watchers } from './reading/watchers.js';
import { BrowseEvents } from './use-cases/browse-events.js';
import { CommitCursor } from './use-cases/commit-cursor.js';
import { InspectEvents } from './use-cases/inspect-events.js';
import { IssueReadToken } from './use-cases/issue-read-token.js';
import { OpenReader } from './use-cases/open-reader.js';
import { OpenTopicReader } from './use-cases/open-topic-reader.js';
import { PollEvents } from './use-cases/poll-events.js';

/**
 * Subscriptions of kind `stream`, which clients read over their own connections. They end first at
 * shutdown: other kinds drain for seconds, and clients could not commit what they got meanwhile.
 */
@Module(
  SubscriptionKitModule.metadataOf({
    module: 'streams',
    kind: 'stream',
    requests: streamRequests,
    healthReported: streamHealthReported,
    adapter: StreamAdapter,
    tables: streamTables,
    migrations: [CreateStreams1798588800014],
    afterFailover: (epoch) => raiseEpochsIn('leases', 'epoch', epoch),
    imports: [SchemaRegistryModule],
    controllers: [
      StreamsController,
      ReadTokensController,
      BrowseController,
      TryFilterController,
      StreamsHandlers,
    ],
    providers: [
      { provide: STREAM_LIMITS, useValue: defaultStreamLimits },
      { provide: SILENT_PEERS, useValue: readSilentPeers },
      CommitCursor,
      GapStore,
      InspectEvents,
      InstanceStore,
      IssueReadToken,
      LeaseKeeper,
      LeaseProof,
      LeaseStore,
      BrowseEvents,
      BrowseStart,
      OpenReader,
      OpenTopicReader,
      PollEvents,
      PositionStore,
      RangeStart,
      Readers,
      ReaderFactory,
      ReaderKeys,
      SkipCommitter,
      StreamResponder,
      TopicWatch,
      UnresponsiveClients,
      WatchedStore,
      Watchers,
    ],
  }),
)
export class StreamsModule {}
