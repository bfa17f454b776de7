import type { Contract } from '#kafka/contracts/contract.js';
import { GroupCommit } from '#lib/async/group-commit.js';
import { sleep } from '#lib/async/wait.js';
import type { TopicPartition } from '#model/log/log-record.js';
import type { TransportCore } from '../transport-core.js';
import { TransportUnavailable } from '../transport.errors.js';

const LOOK_EVERY_MS = 100;
/** Longer than a group needs to replace a killed member. */
const MAX_WAIT_MS = 10_000;

/** Lets a handler wait for the commands in another topic, whichever process executes them. */
export class CommandBarrier {
  private readonly waits = new GroupCommit<void, void>(() => this.waitForCommits());

  constructor(
    private readonly core: TransportCore,
    private readonly contract: Contract,
  ) {}

  /**
   * Resolves when all commands that the topic has now are finished. Callers share their requests.
   * @throws TransportUnavailable if they take too long, and LogError
   */
  pass(): Promise<void> {
    return this.waits.run(undefined, 1);
  }

  private async waitForCommits(): Promise<void> {
    const { log, names } = this.core;
    const topic = names.of(this.contract);
    const late = AbortSignal.timeout(MAX_WAIT_MS);
    const starts = await log.admin.offsets(topic, 'earliest');
    for (const [partition, end] of await log.admin.offsets(topic, 'latest')) {
      while (await this.isBehind({ topic, partition }, starts.get(partition) ?? 0, end)) {
        if (late.aborted)
          throw new TransportUnavailable(`Earlier commands still wait in ${topic}. Try again.`);
        await sleep(LOOK_EVERY_MS, late);
      }
    }
  }

  private async isBehind(address: TopicPartition, start: number, end: number): Promise<boolean> {
    const { log, names } = this.core;
    const committed = await log.admin.committedOffset(names.group(this.contract.owner), address);
    const offset = Math.max(start, committed ?? 0);
    if (offset >= end) return false;
    // A transaction's marker takes an offset too, and the group never commits that one.
    const reader = log.read({ ...address, offset, maxRecords: 1 });
    const slice = await reader.next({ maxWaitMs: 1_000 }).finally(() => reader.close());
    return (slice.records[0]?.offset ?? slice.nextOffset) < end;
  }
}
