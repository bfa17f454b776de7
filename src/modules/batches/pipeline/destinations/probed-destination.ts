import { WaitQueue } from '#lib/async/wait-queue.js';
import { unlessAborted } from '#lib/async/wait.js';
import type { Destination, LocalFile } from '../../domain/ports.js';

/** For Millrace's own files. Spark, Hive and pyarrow skip names that start with `_`. */
export const OWN_FOLDER = '_millrace';

const PERMIT_WAIT_MS = 3_600_000;

/** The end of a wait: a permit to write, or the failure of an earlier write. */
type Admission = 'granted' | { readonly error: unknown };

/** Adds the rules of every destination to a store: one shared probe, and few writes at once. */
export class ProbedDestination implements Destination {
  private probed: ReturnType<Destination['probe']> | undefined;
  private readonly waiting = new WaitQueue<null, Admission>();

  /**
   * @param store gets writes only after a successful probe
   * @param freePermits how many writes may run at once
   */
  constructor(
    private readonly store: Destination,
    private freePermits: number,
  ) {}

  urlOf(name: string): string {
    return this.store.urlOf(name);
  }

  probe(): ReturnType<Destination['probe']> {
    this.probed ??= this.store.probe().catch((error: unknown) => {
      this.probed = undefined;
      // Waiting files occupy the spool, which other destinations need too.
      this.waiting.serve(() => ({ error }));
      throw error;
    });
    return this.probed;
  }

  async write(
    name: string,
    file: LocalFile | null,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    await this.acquire(signal);
    const probed = this.probe();
    try {
      await unlessAborted(probed, signal);
      return await this.store.write(name, file, signal);
    } catch (error) {
      signal.throwIfAborted();
      if (this.probed === probed) this.probed = undefined;
      throw error;
    } finally {
      this.freePermits += 1;
      this.waiting.serve(() => this.tryAcquire());
    }
  }

  private async acquire(signal: AbortSignal): Promise<void> {
    let admission: Admission | undefined;
    while (admission === undefined) {
      signal.throwIfAborted();
      admission = this.tryAcquire() ?? (await this.waiting.wait(null, PERMIT_WAIT_MS, signal));
    }
    if (admission !== 'granted') throw admission.error;
  }

  private tryAcquire(): Admission | undefined {
    if (this.freePermits === 0) return undefined;
    this.freePermits -= 1;
    return 'granted';
  }
}
