import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { RETENTION_ACTOR } from '#kafka/contracts/audit.contracts.js';
import type {
  CountedDeletion,
  DeletionRequest,
  LetterChoice,
} from '#kafka/contracts/delivery-requests.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { deadLetterSecondsOf } from '#kits/subscriptions/domain/failure-retention.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { requestedOperation } from '#kits/subscriptions/persistence/operations.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { storageConfig } from '#lib/config/storage.config.js';
import type { InTransaction } from '#lib/database/in-transaction.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { topicViews } from '#model/subscriptions/subscription-topics.js';
import { DeadLetterStore } from '../persistence/dead-letter.store.js';
import { DeletionStore } from '../persistence/deletion.store.js';

const LOOK_EVERY_MS = 15_000;
/** Each step of a deletion blocks checkpoints, so this pause between steps lets them run. */
const BETWEEN_STEPS_MS = 50;

/** Deletes many dead letters: on request, and when their retention has ended. */
@Injectable()
export class DeleteDeadLetters {
  private readonly steps: PeriodicTask;

  constructor(
    private readonly store: DeletionStore,
    private readonly deadLetters: DeadLetterStore,
    private readonly directory: SubscriptionDirectory,
    private readonly unitOfWork: UnitOfWork,
    @Inject(storageConfig.KEY) private readonly storage: ConfigType<typeof storageConfig>,
    tasks: TaskRunner,
  ) {
    let hasWork = false;
    this.steps = tasks.add({
      name: `Deleting dead letters of ${directory.kind}s`,
      run: async () => (hasWork = await store.step()),
      pauseMs: () => (hasWork && !this.steps.isFailing ? BETWEEN_STEPS_MS : LOOK_EVERY_MS),
    });
    const expiring = directory.indexBy((each) =>
      this.secondsOf(each) < Infinity ? 'set' : undefined,
    );
    tasks.add({
      name: `Expiring dead letters of ${directory.kind}s`,
      everyMs: LOOK_EVERY_MS,
      run: async () => {
        for (const part of chunksOf(expiring.all('set'))) {
          const limits = part.map((each) => ({
            uid: each.uid,
            deadLetterRetentionSeconds: this.secondsOf(each),
          }));
          for (const { uid, oldest } of await store.overdue(limits)) await this.expire(uid, oldest);
        }
      },
    });
  }

  /**
   * Counts the chosen dead letters without deleting any. Pass the result to `start`, which then
   * deletes none that came later.
   * @throws DeadLetterAmbiguous, SubscriptionNotFound, TransportUnavailable, DatabaseUnavailable
   */
  async count(uid: string, { at, ...choice }: LetterChoice): Promise<CountedDeletion> {
    const ids = choice.ids && (await this.deadLetters.exactRowIds(uid, choice.ids, at));
    return this.store.count(uid, topicsOf(await this.directory.require(uid)), { ...choice, ids });
  }

  /**
   * Starts deleting the dead letters that `count` found, except those that were retried since.
   * @throws SubscriptionNotFound, DatabaseUnavailable
   */
  async start(request: DeletionRequest): Promise<OperationState> {
    const operation = requestedOperation('delete', request, this.unitOfWork);
    const state = await this.store.start(operation, request.letters);
    if (state === undefined) throw new SubscriptionNotFound(request.subscriptionUid);
    if (state.status === 'running') this.steps.wakeSoon();
    return state;
  }

  private async expire(uid: string, oldest: string): Promise<void> {
    // Make sure that the subscription is up to date, so that an outdated retention deletes nothing.
    const subscription = (await this.directory.caughtUp()) ? this.directory.find(uid) : undefined;
    if (subscription === undefined) return;
    const seconds = this.secondsOf(subscription);
    if (seconds === Infinity) return;
    const letters = await this.store.count(uid, topicsOf(subscription), {}, seconds);
    if (letters.total === 0) return;
    // `oldest` is derived from the oldest dead letter. So all processes get the same operation id,
    // and only one starts the deletion.
    const operationId = newOperationId(subscription.kind, oldest);
    const subject = subjectOf('subscription', subscription);
    const details = { operationId, count: letters.total };
    const audit = auditEntry(RETENTION_ACTOR, 'dead-letters.expired', subject, details);
    const { id, topic, tenant } = subscription;
    const incident = { at: audit.at, uid, id, topic, tenant, count: letters.total };
    const onStart: InTransaction = (manager) =>
      this.unitOfWork.join(manager, (transaction) => {
        recordAction(transaction, audit);
        // Notify only if the server's retention applies. The subscription's own retention needs no
        // notification, because the user chose it.
        if (seconds !== subscription.deadLetterRetentionSeconds)
          transaction.publishEvent(incidentReported, uid, {
            type: 'dead-letters.expired',
            ...incident,
          });
      });
    await this.store.start(
      { id: operationId, subscriptionUid: uid, type: 'delete', onStart },
      letters,
    );
    this.steps.wakeSoon();
  }

  private secondsOf(subscription: SubscriptionState): number {
    return deadLetterSecondsOf(subscription, this.storage.failureSeconds);
  }
}

const topicsOf = (state: SubscriptionState) => topicViews(state).map(({ topic }) => topic);
