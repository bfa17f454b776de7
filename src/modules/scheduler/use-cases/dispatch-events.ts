import { Injectable, Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { sleep, untilNextTick, waitAtMost } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import { DueEventStore } from '../persistence/due-event.store.js';
import { PublishDueEvents } from './publish-due-events.js';

/** Each look sets a timer for what is due before the next. It costs one probe of an index. */
export const LOOK_EVERY_MS = 1_000;
/** Reaches past the next look, also if that is late. */
const LOOK_AHEAD_MS = 2 * LOOK_EVERY_MS;
/** Each has one round on its way, so a topic that cannot be written holds up no other. */
const MAX_TOPICS = 32;
/** At shutdown. A round that takes longer is sent again by the next process. */
const DRAIN_MS = 2_000;

/** Sleeps until events are due, and starts their rounds. Every process of the module does this. */
@Injectable()
export class DispatchEvents {
  private readonly logger = new Logger('Scheduler');
  private readonly rounds = new Map<string, Promise<void>>();
  /** The topics whose last round has failed. Only the first failure is logged. */
  private readonly failing = new Set<string>();
  private pauseMs = LOOK_EVERY_MS;
  /** While work is expected, a look does not first ask whether there is any. */
  private expectsWork = false;
  /** It begins with a pause, because the transport starts after the tasks. */
  private readonly task = this.tasks.add({
    name: 'Looking for due events',
    run: (stopped) => this.startDueRounds(stopped),
    pauseMs: () => this.pauseMs,
    drain: () => waitAtMost(DRAIN_MS, Promise.all(this.rounds.values())),
  });

  constructor(
    private readonly store: DueEventStore,
    private readonly publishDue: PublishDueEvents,
    private readonly tasks: TaskRunner,
  ) {}

  /** Call it after the commit of an event that may be due within `LOOK_EVERY_MS`. */
  wake(): void {
    this.expectsWork = true;
    this.task.wake();
  }

  /** Starts a round for each topic with due events, and sets the pause until the next are due. */
  private async startDueRounds(stopped: AbortSignal): Promise<void> {
    const { expectsWork } = this;
    this.expectsWork = false;
    if (!expectsWork && !(await this.store.mayBeDueWithin(LOOK_AHEAD_MS)))
      return void (this.pauseMs = untilNextTick(LOOK_EVERY_MS));
    this.pauseMs = LOOK_EVERY_MS;
    while (this.rounds.size < MAX_TOPICS) {
      const next = await this.store.next([...this.rounds.keys()]);
      if (next === undefined || stopped.aborted) return;
      if (next.inMs > 0) {
        this.pauseMs = Math.min(Math.ceil(next.inMs), LOOK_EVERY_MS);
        this.expectsWork ||= next.inMs <= LOOK_AHEAD_MS;
        return;
      }
      this.rounds.set(next.topic, this.send(next.topic, stopped));
    }
  }

  private async send(topic: string, stopped: AbortSignal): Promise<void> {
    const mayContinue = () => !stopped.aborted && this.rounds.size < MAX_TOPICS;
    try {
      this.report(topic, await this.publishDue.execute(topic, mayContinue));
    } catch (error) {
      if (!stopped.aborted) this.report(topic, error);
      // Postgres could not note a pause.
      await sleep(LOOK_EVERY_MS, stopped);
    }
    this.rounds.delete(topic);
    this.wake();
  }

  private report(topic: string, error: unknown): void {
    if (error === undefined) this.failing.delete(topic);
    else if (!this.failing.has(topic)) {
      this.failing.add(topic);
      this.logger.warn(`Scheduled events of ${topic} will be sent again: ${messageOf(error)}`);
    }
  }
}
