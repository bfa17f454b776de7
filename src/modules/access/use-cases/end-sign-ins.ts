import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { signInConfig } from '#lib/config/sign-in.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState, Person } from '#model/access/key-state.js';
import { isOver, mappingOf } from '../domain/person.js';
import { PersonStore } from '../persistence/person.store.js';

const CHECK_EVERY_MS = 10_000;

/** In the audit log, it ends the sign-ins that the rules no longer allow. */
export const SETTINGS_ACTOR = { keyId: '(settings)', keyUid: 'settings', tenant: null };

/**
 * Removes the keys of people whose sessions have expired, or whose role comes from other settings.
 * It also runs without a provider, because the operator may have removed one.
 */
@Injectable()
export class EndSignIns {
  private readonly mapping: string | undefined;

  constructor(
    private readonly people: PersonStore,
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(signInConfig.KEY) { oidc }: ConfigType<typeof signInConfig>,
    tasks: TaskRunner,
  ) {
    this.mapping = oidc && mappingOf(oidc);
    tasks.add({
      name: 'Ending outdated sign-ins',
      runsAtStart: true,
      pauseMs: () => CHECK_EVERY_MS,
      run: () => this.execute(),
    });
  }

  /** Searches in memory, so that an idle installation leaves Postgres alone. */
  async execute(): Promise<void> {
    const hasExpired = (person: Person) => isOver(person, this.clock.now());
    const isOutdated = (person: Person) => person.mapping !== this.mapping;
    for (const { id, person } of this.keys.values()) {
      if (person === undefined) continue;
      if (hasExpired(person)) await this.people.remove(id, null, hasExpired);
      else if (isOutdated(person)) await this.people.remove(id, SETTINGS_ACTOR, isOutdated);
    }
  }
}
