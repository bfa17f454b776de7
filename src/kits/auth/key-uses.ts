import { Inject, Injectable } from '@nestjs/common';

import { keysState, noteKeyUses, type KeyUse } from '#kafka/contracts/access.contracts.js';
import { sendItems } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { ADMIN } from './principal.js';

/** A process notes a key at most this often, however many requests it makes. */
const PRECISION_MS = 60_000;
const SEND_EVERY_MS = 2_000;
const DRAIN_MS = 500;

/**
 * Tells `access` which keys are in use (docs/design/access.md#keys-that-expire). A request only
 * reads a map; a timer sends the news. There is no timer while there is nothing to send.
 */
@Injectable()
export class KeyUses {
  /** Monotonic milliseconds, by the key's uid. */
  private readonly notedAt = new Map<string, number>();
  private readonly unsent = new Map<string, KeyUse>();
  private readonly task = this.tasks.add({
    name: 'Reporting the uses of keys',
    pauseMs: () => SEND_EVERY_MS,
    run: () => this.send(),
    isNeeded: () => this.unsent.size > 0,
    lastSaveMs: DRAIN_MS,
  });

  constructor(
    private readonly core: TransportCore,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
    private readonly tasks: TaskRunner,
  ) {
    keys.onChange((uid, key) => {
      if (key === undefined) this.notedAt.delete(uid);
    });
  }

  /** Call it for each use of a valid key. It never waits and never throws. */
  note(uid: string): void {
    if (uid === ADMIN.keyUid) return;
    const now = this.clock.monotonicMs();
    if (now - (this.notedAt.get(uid) ?? -Infinity) < PRECISION_MS) return;
    this.notedAt.set(uid, now);
    this.unsent.set(uid, { uid, at: this.clock.now().toISOString() });
    this.task.start();
  }

  private async send(): Promise<void> {
    const uses = [...this.unsent.values()];
    await sendItems(this.core, noteKeyUses, { uses }, 'uses');
    // A newer use may have come meanwhile.
    for (const use of uses) if (this.unsent.get(use.uid) === use) this.unsent.delete(use.uid);
  }
}
