import type { RequestContract } from '#kafka/contracts/contract.js';
import type { RateNote } from '#kafka/contracts/rate-note.js';
import { sendItems } from '#kafka/transport/client/request-client.js';
import type { TransportCore } from '#kafka/transport/transport-core.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import type { TaskRunner } from '#lib/async/task-runner.js';
import { newUid } from '#lib/entities/ids.js';

/** The other processes learn of a use this much later. */
const SEND_EVERY_MS = 100;

/**
 * Broadcasts this process's use of rates, so that the others charge their allowances
 * (docs/design/access.md#a-tenants-rate).
 */
export class SharedRates {
  private readonly processId = newUid();
  private readonly unsent = new Map<string, number>();
  private readonly task: PeriodicTask;

  constructor(
    private readonly contract: RequestContract<RateNote, unknown>,
    private readonly core: TransportCore,
    tasks: TaskRunner,
  ) {
    this.task = tasks.add({
      name: `Sharing the rates of ${contract.owner}`,
      pauseMs: () => SEND_EVERY_MS,
      run: () => this.send(),
      isNeeded: () => this.unsent.size > 0,
    });
  }

  /** Notes an amount that this process has spent. It never waits and never throws. */
  note(id: string, count: number): void {
    this.unsent.set(id, (this.unsent.get(id) ?? 0) + count);
    this.task.start();
  }

  /** The uses in a received note; none if this process has sent it. */
  foreignUsesIn({ processId, uses }: RateNote): RateNote['uses'] {
    return processId === this.processId ? [] : uses;
  }

  private async send(): Promise<void> {
    const uses = Array.from(this.unsent, ([id, count]) => ({ id, count }));
    // A failed note is not repeated: after an outage of Kafka, senders would pay for failed requests.
    this.unsent.clear();
    await sendItems(this.core, this.contract, { processId: this.processId, uses }, 'uses');
  }
}
