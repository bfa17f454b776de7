import { setImmediate as yieldToOthers } from 'node:timers/promises';

import { WakeUp } from '#lib/async/wake-up.js';
import type { ItemReader, ItemSink, Pulled, PullOptions } from './reader-items.js';
import type { Taken } from './source-set.js';

/** The result of passing on the items that a reader has now. */
export type Collected = Taken & Pick<Pulled, 'count'>;

/** Runs the pulls of one reader. */
export class Puller {
  private readonly wakeUp = new WakeUp();
  /** A cached backlog needs no I/O, so nothing else would give other work its turn. */
  private mustYield = false;

  constructor(
    private readonly reader: Pick<ItemReader, 'cursor' | 'ended'>,
    private readonly collect: (sink: ItemSink, options: PullOptions) => Collected,
  ) {}

  /** Collects until there are items, the reader has ended, or the time is up. */
  async pull(sink: ItemSink, options: PullOptions): Promise<Pulled> {
    const { reader } = this;
    const deadline = performance.now() + options.waitMs;
    for (;;) {
      if (this.mustYield) await yieldToOthers();
      const { count, left, more } = this.collect(sink, options);
      this.mustYield = more === 'now';
      const waitMs = deadline - performance.now();
      const stopped = reader.ended !== undefined || options.signal?.aborted === true;
      const over = stopped || waitMs <= 0 || (options.storedOnly === true && more === 'none');
      if (count > 0 || over)
        return {
          count,
          left,
          hasBacklog: more === 'now',
          cursor: reader.cursor,
          ended: reader.ended,
        };
      if (!this.mustYield) await this.wakeUp.wait(waitMs, options.signal);
    }
  }

  /** Makes a waiting pull check again whether there are items. */
  wake(): void {
    this.wakeUp.wake();
  }
}
