import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';

/** Under load, a pause between runs lets more items share the next one. */
const GATHER_MS = 10;

/**
 * Works on items in the background, one run at a time. Unlike with `GroupCommit`, nobody waits for
 * the result. A failure drops all items, so their source must repeat them.
 */
export class WorkList<Item> {
  private readonly items = new Set<Item>();
  private isRunning = false;
  private isFailing = false;

  /** @param onFailure gets the first of the failures in a row */
  constructor(
    private readonly itemsPerRun: number,
    private readonly run: (items: readonly Item[]) => Promise<void>,
    private readonly onFailure: (error: unknown) => void,
  ) {}

  /** Includes the item in a run that begins after this call. */
  add(item: Item): void {
    this.items.add(item);
    if (!this.isRunning) void this.drain();
  }

  private async drain(): Promise<void> {
    this.isRunning = true;
    await nextTurn();
    try {
      while (this.items.size > 0) {
        const taken: Item[] = [];
        for (const item of this.items) if (taken.push(item) === this.itemsPerRun) break;
        for (const item of taken) this.items.delete(item);
        await this.run(taken);
        if (taken.length > 1 && taken.length < this.itemsPerRun) await pause(GATHER_MS);
      }
      this.isFailing = false;
    } catch (error) {
      this.items.clear();
      if (!this.isFailing) this.onFailure(error);
      this.isFailing = true;
    }
    this.isRunning = false;
  }
}
