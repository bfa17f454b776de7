import { Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';

import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { sleep } from '#lib/async/wait.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { leadsBack, type Route } from '../domain/moved-event.js';
import { PullDelivery } from '../leasing/runtime/pull-delivery.js';
import { OutcomeStore, type Share } from '../persistence/outcome.store.js';
import { MoveDeadLetters } from './move-dead-letters.js';
import { SendOutcomes, type Queue } from './send-outcomes.js';

const SEARCH_EVERY_MS = 2_000;
/** The pause after a small page. It lets the outcomes of many checkpoints share the next one. */
const COLLECT_MS = 50;
const SMALL_PAGE_CHARACTERS = 256 * 1024;

interface Publisher {
  route: Route;
  readonly task: PeriodicTask;
  /** Whether refused outcomes get another try. */
  retries: boolean;
  /** Pages leave out these failed partitions until a monotonic time, so that the others go on. */
  pause?: { readonly partitions: readonly number[]; readonly until: number };
  /** The last failure in the log. */
  warned?: string;
}

/** Runs a task for each queue with an `outcomeTopic`. It serves this process's partitions. */
@Injectable()
export class PublishOutcomes implements OnApplicationBootstrap {
  private readonly logger = new Logger(PublishOutcomes.name);
  private readonly publishers = new Map<string, Publisher>();
  private byTopic: ReadonlyMap<string, readonly Route[]> | undefined;

  constructor(
    private readonly directory: SubscriptionDirectory<'queue'>,
    private readonly delivery: PullDelivery,
    private readonly store: OutcomeStore,
    private readonly sender: SendOutcomes,
    private readonly letters: MoveDeadLetters,
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
    private readonly tables: StateTables,
    private readonly tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Finding unsent outcomes',
      pollEveryMs: SEARCH_EVERY_MS,
      run: () => this.search(),
    });
  }

  onApplicationBootstrap(): void {
    this.delivery.onOutcomes = (uid) => this.publishers.get(uid)?.task.wake();
    this.directory.onChange((uid, queue) => this.follow(uid, queue));
    for (const queue of this.directory.values()) this.follow(queue.uid, queue);
  }

  private follow(uid: string, queue: Queue | undefined): void {
    const former = this.publishers.get(uid);
    const target = queue?.settings.outcomeTopic ?? undefined;
    if (former?.route.target === target) return;
    this.byTopic = undefined;
    if (queue === undefined || target === undefined) {
      this.publishers.delete(uid);
      return void this.tasks.remove(former!.task);
    }
    const route = { topic: queue.topic, tenant: queue.tenant, target };
    if (former) return void (former.route = route);
    const task = this.tasks.add({
      name: `Publishing the outcomes of ${queue.id}`,
      everyMs: SEARCH_EVERY_MS,
      // It needs no timer, because checkpoints and `search` wake it.
      isNeeded: () => false,
      run: (stopped) => this.publish(uid, stopped),
    });
    this.publishers.set(uid, { route, task, retries: false });
  }

  /** Finds the outcomes of gaps, seeks and former owners, and those that have failed. */
  private async search(): Promise<void> {
    await this.tables.complete();
    await this.store.addGaps([...this.publishers.keys()]);
    for (const { uid, lastId } of await this.store.queues()) {
      const publisher = this.publishers.get(uid);
      if (publisher) {
        publisher.retries = true;
        publisher.task.wake();
      } else await this.discard(uid, lastId);
    }
  }

  private async discard(uid: string, lastId: string): Promise<void> {
    // Another process may have learnt of a new `outcomeTopic` first.
    if (!(await this.table.caughtUp()) || this.publishers.has(uid)) return;
    const count = await this.store.discard(uid, lastId);
    const name = this.directory.find(uid)?.id ?? `the deleted queue ${uid}`;
    if (count > 0)
      this.logger.warn(`Deleted ${count} unsent outcomes of ${name}: it has no outcomeTopic.`);
  }

  /** New and refused outcomes take turns, so that no number of refused ones holds up the others. */
  private async publish(uid: string, stopped: AbortSignal): Promise<void> {
    const publisher = this.publishers.get(uid);
    if (publisher === undefined) return;
    for (let hasMore = true; hasMore && !stopped.aborted;) {
      publisher.retries &&= await this.publishPage(uid, publisher, true, stopped);
      hasMore = (await this.publishPage(uid, publisher, false, stopped)) || publisher.retries;
    }
  }

  /** @returns whether to go on with the next page */
  private async publishPage(
    uid: string,
    publisher: Publisher,
    refused: boolean,
    stopped: AbortSignal,
  ): Promise<boolean> {
    const share = this.shareOf(uid);
    if (share === undefined) return false;
    const { pause } = publisher;
    const paused = pause && performance.now() < pause.until ? pause.partitions : [];
    const partitions = share.partitions.filter((each) => !paused.includes(each));
    const rows = await this.store.page(uid, { ...share, partitions }, refused);
    const queue = this.directory.find(uid);
    if (rows.length === 0 || !queue?.settings.outcomeTopic) return false;
    const unsent = await this.sender.execute(queue, rows, (tenant) =>
      leadsBack(tenant, publisher.route, (topic) => this.routesFrom(topic)),
    );
    await this.store.finish(rows, unsent);
    const error = unsent[0]?.error;
    if (error && error !== publisher.warned)
      this.logger.warn(`${queue.id}: ${(publisher.warned = error)}`);
    const size = rows.reduce((sum, { lines }) => sum + lines.length, 0);
    const held = new Set(unsent.filter(({ isRefused }) => !isRefused).map(({ id }) => id));
    const failed = rows.filter(({ id }) => held.has(id)).map((row) => row.partition % share.of);
    const until = performance.now() + SEARCH_EVERY_MS;
    if (failed.length > 0) publisher.pause = { partitions: [...paused, ...failed], until };
    else if (size < SMALL_PAGE_CHARACTERS) await sleep(COLLECT_MS, stopped);
    return !refused || unsent.length < rows.length;
  }

  /** A queue whose topic is deleted has no owner, so each process publishes all of its outcomes. */
  private shareOf(uid: string): Share | undefined {
    if (this.directory.find(uid)?.status === 'broken') return { partitions: [0], of: 1 };
    const owned = this.delivery.find(uid);
    return owned?.partitionCount
      ? { partitions: owned.assigned, of: owned.partitionCount }
      : undefined;
  }

  private routesFrom(name: string): readonly Route[] {
    const routes = () => Array.from(this.publishers.values(), ({ route }) => route);
    this.byTopic ??= Map.groupBy(routes(), ({ topic }) => topic);
    return [...(this.byTopic.get(name) ?? []), ...this.letters.routesFrom(name)];
  }
}
