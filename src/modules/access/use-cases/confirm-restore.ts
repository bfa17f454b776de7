import { Injectable, Logger } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import { resumeRestored, subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectRequestClient, InjectStateTable } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { actorOf } from '#kits/telemetry/audit/audit-entry.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { HealthRegistry, type HealthState } from '#lib/health/health-registry.js';
import type { KeyState } from '#model/access/key-state.js';
import { CONFIRM_RESTORE, type Suspended } from '#model/access/restore.js';
import {
  awaitsConfirmation,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { KeyStore } from '../persistence/key.store.js';

type Entry = Suspended['keys'][number];

const CHECK_EVERY_MS = 5_000;
const REMIND_EVERY_MS = 600_000;

/** The entities of a table that pass a test, by uid. The map stays current. */
function follow<State extends Entry>(table: StateTable<State>, test: (state: State) => unknown) {
  const found = new Map<string, Entry>();
  table.onChange((uid, state) => {
    if (state && test(state)) found.set(uid, { id: state.id, tenant: state.tenant });
    else found.delete(uid);
  });
  return found;
}

const sorted = (entries: ReadonlyMap<string, Entry>): Entry[] =>
  [...entries.values()].sort((one, other) => (one.id < other.id ? -1 : 1));

/** Lists what a restore has suspended, reports that in the log and in `/readyz`, and ends it. */
@Injectable()
export class ConfirmRestore {
  private readonly suspendedKeys = follow(this.keys, ({ isSuspended }) => isSuspended);
  private readonly paused = follow(this.subscriptions, awaitsConfirmation);
  private remindedAt = -Infinity;

  constructor(
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @InjectRequestClient('access') private readonly requests: RequestClient,
    private readonly store: KeyStore,
    health: HealthRegistry,
    tasks: TaskRunner,
  ) {
    health.register('restore', async () => this.health());
    tasks.add({
      name: 'Reporting a restore that is not confirmed',
      pauseMs: () => CHECK_EVERY_MS,
      run: async () => this.remind(),
    });
  }

  /** Lists the suspended keys and subscriptions. */
  async list(): Promise<Suspended> {
    await Promise.all([this.keys.caughtUp(), this.subscriptions.caughtUp()]);
    return { keys: sorted(this.suspendedKeys), subscriptions: sorted(this.paused) };
  }

  /**
   * Ends all suspensions, in steps. After a failure, it can be repeated.
   * @returns what was suspended
   * @throws DatabaseUnavailable, and the errors of `RequestClient.request`
   */
  async execute(principal: Principal): Promise<Suspended> {
    const suspended = await this.list();
    const request = { actor: actorOf(principal) };
    let resumed = suspended.subscriptions.length;
    while (resumed > 0) ({ resumed } = await this.requests.request(resumeRestored, request));
    while ((await this.store.release(principal)) > 0);
    return suspended;
  }

  private get warning(): string | undefined {
    const [keys, paused] = [this.suspendedKeys.size, this.paused.size];
    if (keys + paused === 0) return undefined;
    return `After a restore, ${keys} of the keys may only publish, and ${paused} of the subscriptions send nothing. ${CONFIRM_RESTORE}`;
  }

  private health(): HealthState {
    const { warning } = this;
    return warning === undefined ? { ok: true } : { ok: true, detail: `Warning: ${warning}` };
  }

  private remind(): void {
    const { warning } = this;
    if (warning === undefined || performance.now() - this.remindedAt < REMIND_EVERY_MS) return;
    this.remindedAt = performance.now();
    new Logger('Access').warn(warning);
  }
}
