import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange, LogUnreadable } from '#kafka/client/log.errors.js';
import { isLost, readRecords, type RecordPosition } from '#kafka/client/read-record.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { EventTooLarge } from '#kits/publishing/domain/admission.errors.js';
import { IngestClient, isFinal } from '#kits/publishing/ingest-client.js';
import { outcomeTopicProblem } from '#kits/subscriptions/domain/target-topics.js';
import { problemOf } from '#lib/http/problem.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { messageId } from '#model/events/message-id.js';
import { TenantDeleted } from '#model/events/tenant.errors.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionOf } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  asRange,
  isOutcome,
  jobOf,
  outcomeEvent,
  shorten,
  type JobOutcome,
  type Outcome,
} from '../domain/outcome.js';
import { OutcomeTopicInvalid } from '../domain/queues.errors.js';
import type { OutcomeRow, UnsentPart } from '../persistence/outcome.store.js';

const READ_TIMEOUT_MS = 5_000;
const READ_RECORDS = 1_000;
const CIRCLE = 'The message is an outcome itself, and the outcome topic leads back to this queue.';

export type Queue = SubscriptionOf<'queue'>;
type Rows = readonly OutcomeRow[];
type LeadsBack = (tenant: string | undefined) => boolean;

/** One read of the log. An offset before `until` that has no record is lost. */
interface Fetched {
  readonly until: number;
  readonly records?: readonly LogRecord[];
  readonly reason?: 'unreadable';
}

/** Adds the job from the log. If the log has lost it, only its offset can be announced. */
function withJob(
  { topic, tenant }: Queue,
  outcome: JobOutcome,
  { records, reason }: Fetched,
): Outcome {
  const record = records?.find(({ offset }) => offset === outcome.offset);
  if (record === undefined) return asRange(outcome, reason ?? 'expired');
  const event = fromRecord(record);
  const job = jobOf({ event, messageId: messageId(topic, event) });
  // A truncated log gives the offset to another event, perhaps another tenant's.
  const owner = tenant ?? outcome.tenant;
  const isForeign = owner !== undefined && owner !== (job.tenant ?? null);
  const { leaderEpoch } = outcome.inLog!;
  const isNewer = leaderEpoch >= 0 && record.leaderEpoch > leaderEpoch;
  return isForeign || isNewer ? asRange(outcome, 'truncated') : { ...outcome, job };
}

/** Health shows this text, so it quotes nothing from an event. */
const explain = (error: unknown): string =>
  `Outcomes cannot be published: ${error instanceof OutcomeTopicInvalid ? error.message : problemOf(error).body.code}`;

/**
 * Publishes a page of stored outcomes in their order, without a reservation for each
 * (docs/design/engine.md#outcomes).
 */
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
  async execute(queue: Queue, rows: Rows, leadsBack: LeadsBack): Promise<readonly UnsentPart[]> {
    const parts = [...Map.groupBy(rows, ({ partition }) => partition).values()];
    return (await Promise.all(parts.map((part) => this.send(queue, part, leadsBack)))).flat();
  }

  /** Sends the rows of one partition. */
  private async send(queue: Queue, rows: Rows, leadsBack: LeadsBack): Promise<UnsentPart[]> {
    let outcomes: Outcome[][];
    try {
      await this.requireTarget(queue);
      outcomes = await this.read(queue, rows);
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

  private async read(queue: Queue, rows: Rows): Promise<Outcome[][]> {
    const stored = rows.map(
      ({ lines }) => JSON.parse(`[${lines.replaceAll('\n', ',')}]`) as Outcome[],
    );
    const unread = stored.flat().filter((each): each is JobOutcome => 'inLog' in each);
    const read = new Map<Outcome, Outcome>();
    for (const [topicId, outcomes] of Map.groupBy(unread, ({ inLog }) => inLog!.topicId)) {
      const log = { topic: queue.topic, topicId, partition: rows[0]!.partition };
      let last: Fetched = { until: 0 };
      for (const each of outcomes.toSorted((a, b) => a.offset - b.offset)) {
        if (each.offset >= last.until) last = await this.fetch({ ...log, offset: each.offset });
        read.set(each, withJob(queue, each, last));
      }
    }
    return stored.map((row) => row.map((each) => read.get(each) ?? each));
  }

  private async fetch(from: RecordPosition): Promise<Fetched> {
    try {
      const records = await readRecords(this.log, from, READ_TIMEOUT_MS, READ_RECORDS);
      return { records, until: (records.at(-1) ?? from).offset + 1 };
    } catch (error) {
      if (error instanceof LogUnreadable) return { until: from.offset + 1, reason: 'unreadable' };
      if (!isLost(error)) throw error;
      return { until: error instanceof LogOffsetOutOfRange ? error.bounds.startOffset : Infinity };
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
      if (error instanceof EventTooLarge && 'end' in outcome)
        return this.publish(queue, shorten(outcome), partition);
      return error instanceof TenantDeleted ? undefined : error;
    }
  }
}
