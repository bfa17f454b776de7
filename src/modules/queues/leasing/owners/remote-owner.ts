import { setImmediate as nextTurn } from 'node:timers/promises';

import { WaitQueue } from '#common/async/wait-queue.js';
import { JsonWriter } from '#common/json/json-writer.js';
import type {
  Cancellation,
  CancelResult,
  QueueCounts,
  Demand,
  Hold,
  LeasedOffsets,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import type { SendCall } from '#shared/subscriptions/queue-owners/owner-directory.js';
import { noMessages, type LeasedMessages } from '../../domain/message-list.js';
import type { QueueOwner } from './queue-owner.js';

/** Leased messages on their way from the owner. */
export interface SentMessages extends Omit<LeasedMessages, 'list'> {
  readonly text: string;
}

type Woken = { readonly error?: unknown };

/**
 * Another process as the owner of a queue. Polls wait in this process, so the owner leases nothing to
 * a process that has died. One request for all of them asks the owner when there are messages.
 */
export class RemoteOwner implements QueueOwner {
  private readonly polls = new WaitQueue<null, Woken>();
  private readonly watchers = new WaitQueue<null, Woken>();
  private watches = false;

  constructor(private readonly send: SendCall) {}

  async receive(demand: Demand, signal?: AbortSignal): Promise<LeasedMessages> {
    if (!this.watches || demand.waitMs === 0) {
      const messages = await this.take(demand);
      if (messages.count > 0 || demand.waitMs === 0) return messages;
    }
    const isReady = await this.whenWoken(this.polls.wait(null, demand.waitMs, signal));
    return isReady ? this.take(demand) : noMessages();
  }

  watch(waitMs: number): Promise<boolean> {
    return this.whenWoken(this.watchers.wait(null, waitMs));
  }

  settle(
    leases: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]> {
    return this.send({ name: 'settle', leases, settlement });
  }

  cancel(message: Cancellation): Promise<CancelResult> {
    return this.send({ name: 'cancel', message });
  }

  peek(limit: number): Promise<string> {
    return this.send({ name: 'peek', limit });
  }

  async hold(): Promise<Hold | null> {
    return (await this.send<Hold[]>({ name: 'hold' }))[0] ?? null;
  }

  counts(): Promise<QueueCounts> {
    return this.send({ name: 'counts' });
  }

  private async take(demand: Demand): Promise<LeasedMessages> {
    const { count, leases, text } = await this.send<SentMessages>({
      name: 'receive',
      demand: { ...demand, waitMs: 0 },
    });
    // Each full response wakes two more polls. So one message wakes few, and a backlog soon all.
    if (count === demand.maxEvents) this.wake(2);
    const list = new JsonWriter();
    list.text(text);
    return { count, leases, list };
  }

  private async whenWoken(waiting: Promise<Woken | undefined>): Promise<boolean> {
    if (!this.watches) void this.keepWatching();
    const woken = await waiting;
    if (woken?.error !== undefined) throw woken.error;
    return woken !== undefined;
  }

  private async keepWatching(): Promise<void> {
    this.watches = true;
    try {
      while (this.polls.size + this.watchers.size > 0) {
        if (await this.send<boolean>({ name: 'watch' })) {
          this.wake(1);
          this.watchers.serve(() => ({}));
        }
        // The woken poll asks first, or the owner would announce the same message again.
        await nextTurn();
      }
    } catch (error) {
      for (const waiting of [this.polls, this.watchers]) waiting.serve(() => ({ error }));
    } finally {
      this.watches = false;
    }
  }

  private wake(count: number): void {
    let left = count;
    this.polls.serve(() => (left-- > 0 ? {} : undefined));
  }
}
