import type { EventLog, LogAdmin } from '#kafka/client/event-log.js';
import type { WrittenFile } from '#kafka/contracts/batches.contracts.js';
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import type { AttemptRecorder } from '#kits/telemetry/attempt-log/ports.js';
import type { Semaphore } from '#lib/async/semaphore.js';
import type { Clock } from '#lib/time/clock.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { Gap } from '#model/log/position.js';
import type { SubscriptionOf } from '#model/subscriptions/subscription-state.js';
import type { Folder } from '../../domain/layout.js';
import type { Destination, Spool } from '../../domain/ports.js';
import type { Progress } from '../../domain/progress.js';
import type { Retention } from '../../domain/retention-risk.js';
import type { Decoder } from '../reading/select-events.js';

export type BatchSubscription = SubscriptionOf<'batch'>;

/** Everything that one transaction stores about a partition. */
export interface Change {
  readonly progress: Progress;
  readonly gaps?: readonly Gap[];
  readonly file?: Omit<WrittenFile, 'writtenAt'> & { readonly folder: Folder };
  /** Ids of the flushes that are done in this partition. */
  readonly flushed?: readonly string[];
  /** The topic was recreated, and has this many partitions now. */
  readonly recreatedWith?: number;
  /** The writer has failed, or it works and has probed the destination. */
  readonly health?:
    | { readonly error: AttemptFault }
    | { readonly conditionalWrites: boolean | null };
}

/** The ownership of a subscription's partition. */
export interface Ownership {
  readonly epoch: number;
  /** As it was acquired. */
  readonly progress: Progress;
  /** @returns false if a later owner or a seek has ended this one; then nothing is stored */
  save(change: Change): Promise<boolean>;
}

/** Stores the progress of writers. */
export interface ProgressStore {
  /** Raises the owner epoch. @returns undefined if the subscription was deleted */
  acquire(subscription: BatchSubscription, partition: number): Promise<Ownership | undefined>;
}

/** Times in milliseconds. Tests use shorter ones. */
export interface WriterTimes {
  /** The pause at the end of the log, in which further events gather. */
  readonly lingerMs: number;
  /** How long progress without a file may stay unsaved. */
  readonly saveMs: number;
  /** The first pause after a failure. It doubles, up to 64 times as much. */
  readonly backOffMs: number;
  /** The pause before a writer asks a registry again that has failed. */
  readonly registryRetryMs: number;
  /** How long a stopping writer may go on with a sealed file. */
  readonly handOverMs: number;
}

/** Dependencies that the writers of one subscription share. */
export interface WriterServices {
  readonly subscription: BatchSubscription;
  /** Whether new files get decoded events. A change stops the writers, so no file has both kinds. */
  readonly decodes: boolean;
  readonly decoder: Decoder;
  readonly decodingReports: Omit<DecodingReports, 'report'>;
  readonly destination: Destination;
  /** Limits the partitions that read a backlog at once, which bounds memory and CPU. */
  readonly semaphore: Semaphore;
  /** Limits the writers of the process that acquire their partitions at once. */
  readonly acquiring: Semaphore;
  readonly store: ProgressStore;
  readonly spool: Spool;
  readonly eventLog: Pick<EventLog, 'read'> & {
    readonly admin: Pick<LogAdmin, 'epochEnd' | 'describeTopic' | 'knownOffsets' | 'topicConfigs'>;
  };
  readonly clock: Clock;
  /** Undefined: the attempt log is switched off. */
  readonly recorder?: AttemptRecorder | undefined;
  readonly times: WriterTimes;
  /** For metrics. */
  countsOf(topic: string): DeliveryCounts;
  /** The topic's present retention; undefined: unknown. */
  retentionOf(topicUid: string): Retention | undefined;
  /** Whether the group still counts this process as a member. */
  isMember(): boolean;
  /** Waits for changes of subscriptions that are on their way. A change stops the writer. */
  awaitChanges(): Promise<unknown>;
  warn(message: string): void;
}
