import { Inject, Injectable } from '@nestjs/common';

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
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: `Ending the replayed dead letters of ${module}`,
      run: (stopped) => this.execute(stopped),
      pollEveryMs: LOOK_EVERY_MS,
    });
  }

  /** @throws DatabaseUnavailable */
  async execute(stopped: AbortSignal): Promise<void> {
    for (const uid of await this.letters.subscriptions())
      while (!stopped.aborted && (await this.letters.endSome(uid)));
  }
}
