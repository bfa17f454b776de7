import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { UnsentLetterStore } from '../persistence/unsent-letter.store.js';

const EVERY_MS = 15_000;
/** For a topic that is limited only in bytes, or was deleted. */
const WEEK_SECONDS = 604_800;

/**
 * Ends the dead letters of events that were never sent, after one more retention. Otherwise an
 * abandoned endpoint would keep a copy of all its events for ever.
 */
@Injectable()
export class ExpireUnsentLetters {
  private readonly byName = this.topics.indexBy(({ name }) => name);

  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly store: UnsentLetterStore,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Expiring the dead letters that were never sent',
      everyMs: EVERY_MS,
      run: (stopped) => this.execute(stopped),
    });
  }

  /** @throws DatabaseUnavailable */
  async execute(stopped: AbortSignal): Promise<void> {
    const names = await this.store.topics();
    // An outdated retention must delete nothing.
    if (names.length === 0 || !(await this.topics.caughtUp())) return;
    for (const name of names) {
      const { retentionSeconds = -1 } = this.byName.get(name) ?? {};
      const seconds = retentionSeconds < 0 ? WEEK_SECONDS : retentionSeconds;
      while (!stopped.aborted && (await this.store.expireSome(name, seconds)));
    }
  }
}
