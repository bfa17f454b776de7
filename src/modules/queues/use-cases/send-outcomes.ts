import { Inject, Injectable } from '@nestjs/common';

import { fromRecord } from '#common/events/codec/kafka-binding.js';
import { messageId } from '#common/events/message-id.js';
import { TenantDeleted } from '#common/events/tenant.errors.js';
import { problemOf } from '#common/http/problem.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogUnreadable } from '#kafka/client/log.errors.js';
import { findRecord } from '#kafka/client/read-record.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { SubscriptionOf } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { EventTooLarge } from '#shared/publishing/domain/admission.errors.js';
import { IngestClient, isFinal } from '#shared/publishing/ingest-client.js';
import { outcomeTopicProblem } from '#shared/subscriptions/domain/target-topics.js';
import {
  isOutcome,
  jobOf,
  outcomeEvent,
  type MessageOutcome,
  type Outcome,
} from '../domain/outcome.js';
import { OutcomeTopicInvalid } from '../domain/queues.errors.js';
import type { OutcomeRow, UnsentPart } from '../persistence/outcome.store.js';

const READ_TIMEOUT_MS = 5_000;
const TOO_LARGE = { error: "The result does not fit the outcome topic's maxEventBytes." };
const CIRCLE = 'The message is an outcome itself, and the outcome topic leads back to this queue.';

type Queue = SubscriptionOf<'queue'>;

/** Health shows this text, so it quotes nothing from an event. */
const explain = (error: unknown): string =>
  `Outcomes cannot be published: ${error instanceof OutcomeTopicInvalid ? error.message : problemOf(error).body.code}`;

/** Publishes a page of stored outcomes in their order, without a reservation for each (ADR 277). */
@Injectable()
export class SendOutcomes {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    private readonly ingest: IngestClient,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /**
   * @param leadsBack whether a tenant's events can return from the outcome topic to the queue
   * @returns the parts that the topic does not have; it never rejects
   */
  async execute(
    queue: Queue,
    rows: readonly OutcomeRow[],
    leadsBack: (tenant: string | undefined) => boolean,
  ): Promise<readonly UnsentPart[]> {
    const outcomes: Outcome[][] = [];
    try {
      await this.requireTarget(queue);
      for (const row of rows) outcomes.push(await this.read(queue, row));
    } catch (error) {
      // No outcome is to blame, so all keep their turns.
      return rows.map(({ id, lines }) => ({
        id,
        lines,
        count: lines.split('\n').length,
        error: explain(error),
        isRefused: false,
      }));
    }
    const sending = rows.map(async ({ id, partition, lines }, index) => {
      const errors = await Promise.all(
        outcomes[index]!.map((each) =>
          'end' in each && isOutcome(each.job!) && leadsBack(each.job!.tenant)
            ? Promise.resolve(new OutcomeTopicInvalid(CIRCLE))
            : this.publish(queue, each, partition),
        ),
      );
      const failed = errors.filter(Boolean);
      if (failed.length === 0) return [];
      const unsent = lines.split('\n').filter((_, at) => errors[at]);
      const [error, isRefused] = [explain(failed[0]), failed.every(isFinal)];
      return [{ id, lines: unsent.join('\n'), count: unsent.length, error, isRefused }];
    });
    return (await Promise.all(sending)).flat();
  }

  private async requireTarget(queue: Queue): Promise<void> {
    const target = await this.topics.lookup(queue.settings.outcomeTopic!);
    const problem = target
      ? outcomeTopicProblem(queue, this.topics.get(queue.topic), target)
      : `The topic "${queue.settings.outcomeTopic}" does not exist. Create it, or choose another.`;
    if (problem !== undefined) throw new OutcomeTopicInvalid(problem);
  }

  private async read(queue: Queue, { lines, partition }: OutcomeRow): Promise<Outcome[]> {
    const outcomes = JSON.parse(`[${lines.replaceAll('\n', ',')}]`) as Outcome[];
    for (const [index, each] of outcomes.entries())
      if ('inLog' in each) outcomes[index] = await this.withJob(queue, each, partition);
    return outcomes;
  }

  /** Reads the job from the log. If the log has lost it, only its offset can be announced. */
  private async withJob(
    queue: Queue,
    outcome: MessageOutcome,
    partition: number,
  ): Promise<Outcome> {
    const { id, at, offset, result } = outcome;
    const { topicId, leaderEpoch } = outcome.inLog!;
    const range = { id, at, fromOffset: offset, toOffset: offset + 1 };
    try {
      const position = { topic: queue.topic, topicId, partition, offset };
      const record = await findRecord(this.log, position, READ_TIMEOUT_MS);
      if (record === undefined) return { ...range, reason: 'expired' };
      const event = fromRecord(record);
      const job = jobOf({ event, messageId: messageId(queue.topic, event) });
      // A truncated log gives the offset to another event, perhaps another tenant's.
      const owner = queue.tenant ?? result?.tenant;
      const isForeign = owner !== undefined && owner !== (job.tenant ?? null);
      const isNewer = leaderEpoch >= 0 && record.leaderEpoch > leaderEpoch;
      return isForeign || isNewer ? { ...range, reason: 'truncated' } : { ...outcome, job };
    } catch (error) {
      if (error instanceof LogUnreadable) return { ...range, reason: 'unreadable' };
      throw error;
    }
  }

  /** @returns the error that keeps the outcome in its row; undefined: it is done */
  private async publish(queue: Queue, outcome: Outcome, partition: number): Promise<unknown> {
    const { uid: keyUid, tenant, settings } = queue;
    try {
      await this.ingest.publish({
        topic: settings.outcomeTopic!,
        principal: { keyUid, tenant, publishTopics: null },
        event: outcomeEvent(outcome, queue, partition),
        deduplication: { key: `outcome ${outcome.id}`, windowSeconds: 60 },
        isUnique: true,
        // In the operator's queue, one tenant's rate must not hold up the outcomes of the others.
        isRateTaken: tenant === null,
      });
      return undefined;
    } catch (error) {
      if (error instanceof EventTooLarge && 'end' in outcome && outcome.result?.json !== undefined)
        return this.publish(queue, { ...outcome, result: TOO_LARGE }, partition);
      return error instanceof TenantDeleted ? undefined : error;
    }
  }
}
