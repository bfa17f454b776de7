import type { Holder, Quota } from '#lib/quota/quota.js';
import type { Destination, LocalFile } from '../../domain/ports.js';

const TURN_WAIT_MS = 3_600_000;

/** Lets each request to a store wait for its turn, so a silent store cannot take all connections. */
export class SharedStore implements Destination {
  constructor(
    private readonly store: Destination,
    private readonly uploads: Quota,
    private readonly holder: Holder,
  ) {}

  urlOf(name: string): string {
    return this.store.urlOf(name);
  }

  probe(): ReturnType<Destination['probe']> {
    return this.inTurn(() => this.store.probe());
  }

  write(name: string, file: LocalFile | null, signal: AbortSignal): Promise<number | undefined> {
    return this.inTurn(() => this.store.write(name, file, signal), signal);
  }

  private async inTurn<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    let release: (() => void) | undefined;
    while (release === undefined) {
      signal?.throwIfAborted();
      release = await this.uploads.wait(this.holder, TURN_WAIT_MS, signal);
    }
    return work().finally(release);
  }
}
