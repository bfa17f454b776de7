import { Inject, Injectable } from '@nestjs/common';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';

import { TaskRunner } from '#lib/async/task-runner.js';
import { DELIVERY_OPTIONS, type DeliveryModuleOptions } from '../delivery-module.options.js';
import { ReplayedLetters } from '../persistence/replayed-letters.js';

const LOOK_EVERY_MS = 3_000;

/** Deletes the dead letters whose events a seek has delivered again. */
@Injectable()
export class EndReplayedLetters {
  constructor(
    @Inject(DELIVERY_OPTIONS) { module }: DeliveryModuleOptions,
    private readonly letters: ReplayedLetters,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: `Ending the replayed dead letters of ${module}`,
      run: (stopped) => this.execute(stopped),
      pollEveryMs: LOOK_EVERY_MS,
    });
  }

  /** @throws DatabaseUnavailable, LogUnavailable */
  async execute(stopped: AbortSignal): Promise<void> {
    const isCompacted = async (topic: string): Promise<boolean> =>
      (await this.log.admin.hasTopic(topic)) &&
      (await this.log.admin.topicConfigs(topic))['cleanup.policy']?.includes('compact') === true;
    for (const uid of await this.letters.subscriptions())
      while (!stopped.aborted && (await this.letters.endSome(uid, isCompacted)));
  }
}
