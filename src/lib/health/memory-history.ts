import type { MemorySpace } from './memory-space.js';

/** Memory that is free again within this time was only a burst's. */
const BURST_MS = 30_000;

/** Tells the lasting use of memory from bursts and garbage. Pure. */
export class MemoryHistory {
  /** The estimated size of all definitions so far. Stored figures include its value at their time. */
  private addedBytes = 0;
  private freeAfterCollection = -Infinity;
  private readings: (MemorySpace & { readonly at: number })[] = [];

  /** Counts a new definition at once, or a fast import would pass for a burst. */
  add(bytes: number): void {
    this.addedBytes += bytes;
  }

  /** Notes the heap after a full collection. Growth until the next one is taken for garbage. */
  collected({ freeBytes }: MemorySpace): void {
    this.freeAfterCollection = freeBytes + this.addedBytes;
  }

  /** Adds readings, and forgets the old ones. */
  record(spaces: readonly MemorySpace[], at: number): void {
    this.readings = this.readings.filter((reading) => at - reading.at < BURST_MS);
    for (const space of spaces) {
      const least = space.limit === 'heap' ? this.freeAfterCollection : -Infinity;
      const freeBytes = Math.max(least, space.freeBytes + this.addedBytes);
      this.readings.push({ ...space, freeBytes, at });
    }
  }

  /** The best recent reading of each limit, less the definitions since. The tightest comes first. */
  spaces(): readonly MemorySpace[] {
    const rising = this.readings.toSorted((a, b) => a.freeBytes - b.freeBytes);
    return [...new Map(rising.map((reading) => [reading.limit, reading])).values()]
      .map((best) => ({ ...best, freeBytes: Math.max(0, best.freeBytes - this.addedBytes) }))
      .sort((a, b) => a.freeBytes / a.reserveBytes - b.freeBytes / b.reserveBytes);
  }

  /** `full`: less than a reserve is free. `low`: less than two. */
  state(): 'fine' | 'low' | 'full' {
    const [tightest] = this.spaces();
    if (tightest === undefined || tightest.freeBytes >= 2 * tightest.reserveBytes) return 'fine';
    return tightest.freeBytes < tightest.reserveBytes ? 'full' : 'low';
  }
}
