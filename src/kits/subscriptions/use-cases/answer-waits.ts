import { Inject, Injectable, Logger } from '@nestjs/common';

import { noteActivityStatuses } from '#kafka/contracts/activity.contracts.js';
import { noteMessageStatuses } from '#kafka/contracts/queues.contracts.js';
import { RENEW_WITHIN_SECONDS, type StatusWaits } from '#kafka/contracts/status-waits.js';
import { sendItems } from '#kafka/transport/client/request-client.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { WorkList } from '#lib/async/work-list.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import { isUnfinished } from '#model/deliveries/public-state.js';
import { KIND_ADAPTER, type KindAdapter } from '../kind-adapter.js';
import { AwaitedEvents, type Awaited } from '../waits/awaited-events.js';
import { InspectSubscriptions } from './inspect-subscriptions.js';

const ROWS_PER_READ = 250;
const KEEP_MS = 2 * RENEW_WITHIN_SECONDS * 1_000;
/** Many processes fetch each broadcast, and the waiting one keeps its statuses in memory. */
const MAX_NOTED_BYTES = 4_096;

function jsonOf(status: DeliveryStatus): string {
  const json = JSON.stringify(status);
  const bytes = Buffer.byteLength(json);
  if (bytes <= MAX_NOTED_BYTES) return json;
  const { state, reason, isTracked, truncatedAt } = status;
  return JSON.stringify({
    state,
    reason,
    isTracked,
    truncatedAt,
    isCut: true,
    bytes,
  } satisfies DeliveryStatus);
}

/** Reads a status when its wait arrives and after each hint, and sends it to the waiting process. */
@Injectable()
export class AnswerWaits {
  private readonly logger = new Logger(AnswerWaits.name);
  /** With separate lists, neither many new waits nor slow ones delay the results of others. */
  private readonly hinted = this.listOf((waits) => this.answer(waits, this.slowHinted));
  private readonly slowHinted = this.listOf((waits) => this.answer(waits));
  private readonly slow = this.listOf((waits) => this.answer(waits));
  private readonly arrived = this.listOf(async (waits) => {
    await this.adapter.saveResults?.(waits);
    await this.answer(waits, this.slow);
  });
  private readonly expiry: PeriodicTask;

  constructor(
    @Inject(KIND_ADAPTER) private readonly adapter: KindAdapter,
    private readonly awaited: AwaitedEvents,
    private readonly inspect: InspectSubscriptions,
    private readonly core: TransportCore,
    tasks: TaskRunner,
  ) {
    awaited.onHint = (wait) => this.hinted.add(wait);
    this.expiry = tasks.add({
      name: 'Forgetting abandoned waits',
      everyMs: KEEP_MS,
      isNeeded: () => !awaited.isEmpty,
      run: () => awaited.expire(performance.now()),
    });
  }

  /** Registers the waits, and then reads. So an end either shows in that read, or gives a hint. */
  execute({ module, processId, items }: StatusWaits): void {
    const expiresAt = performance.now() + KEEP_MS;
    for (const item of items) {
      const wait = { module, processId, expiresAt, ...item };
      if (wait.wants === 'nothing') this.awaited.remove(wait);
      else this.arrived.add(this.awaited.add(wait));
    }
    this.expiry.start();
  }

  private async answer(listed: readonly Awaited[], slow?: WorkList<Awaited>): Promise<void> {
    const waits = listed.filter((wait) => this.awaited.has(wait));
    if (waits.length === 0) return;
    const statuses = await this.inspect.statusesAt(waits, slow?.add.bind(slow));
    const news = waits.flatMap((wait, index) => {
      const status = statuses[index];
      if (status === undefined) return [];
      if (!isUnfinished(status.state)) this.awaited.remove(wait);
      else if (wait.wants === 'end' && !status.isOnlyWatched) return [];
      return { wait, item: { id: wait.id, json: jsonOf(status) } };
    });
    for (const [processId, own] of Map.groupBy(news, ({ wait }) => wait.processId)) {
      const note = { processId, items: own.map(({ item }) => item) };
      if (own[0]!.wait.module === 'queues')
        await sendItems(this.core, noteMessageStatuses, note, 'items');
      else await sendItems(this.core, noteActivityStatuses, note, 'items');
    }
  }

  private listOf(run: (waits: readonly Awaited[]) => Promise<void>): WorkList<Awaited> {
    return new WorkList(ROWS_PER_READ, run, (error) =>
      this.logger.warn(`Answering waits failed and will be retried: ${messageOf(error)}`),
    );
  }
}
