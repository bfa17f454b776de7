import { WaitQueue } from '#lib/async/wait-queue.js';
import type { Holder, Quota } from '#lib/quota/quota.js';

/** A closed draft may wait for a destination that is down. After this time, the next one closes. */
const CLOSE_NEXT_AFTER_MS = 1000;

/** The part of the space that one draft holds. */
export interface Share {
  readonly holder: Holder;
  bytes: number;
  /** The draft takes no more events. */
  isClosed: boolean;
  /** Unset: the draft cannot close early. */
  readonly onCrowded?: () => void;
}

/** Counts the spool's bytes, and decides which draft may grow and which one closes. */
export class SpoolQuota {
  private readonly shares = new Set<Share>();
  private readonly waiting = new WaitQueue<void, true>();
  private leaving: { readonly share: Share; readonly since: number } | undefined;
  /** Drafts that cannot close would wait for each other forever, so one may pass the limit. */
  private exempt: Share | undefined;

  /** @param quota in bytes */
  constructor(private readonly quota: Quota) {}

  get usedBytes(): number {
    return this.quota.used;
  }

  /** Whether a draft may grow now. */
  admits(share: Share): boolean {
    return this.hasSpace(share) || this.exempt === share;
  }

  /** Waits until the draft may grow or is closed. @throws the reason of `signal` */
  async wait(share: Share, signal: AbortSignal): Promise<void> {
    const mustWait = (): boolean => !share.isClosed && !this.admits(share);
    while (mustWait()) {
      this.freeSpaceFor(share);
      if (mustWait()) await this.waiting.wait(undefined, CLOSE_NEXT_AFTER_MS, signal);
      signal.throwIfAborted();
    }
  }

  /** Sets the size of a draft; 0 removes it. */
  resize(share: Share, bytes: number): void {
    const growth = bytes - share.bytes;
    this.quota.add(share.holder, growth);
    share.bytes = bytes;
    if (bytes > 0) this.shares.add(share);
    else this.remove(share);
    if (this.exempt && this.hasSpace(this.exempt)) this.exempt = undefined;
    if (growth <= 0) this.waiting.serve(() => true);
  }

  private hasSpace({ holder }: Share): boolean {
    return this.quota.allows(holder);
  }

  private remove(share: Share): void {
    this.shares.delete(share);
    if (this.leaving?.share === share) this.leaving = undefined;
    if (this.exempt === share) this.exempt = undefined;
  }

  private freeSpaceFor(share: Share): void {
    const now = performance.now();
    if (this.leaving !== undefined && now - this.leaving.since < CLOSE_NEXT_AFTER_MS) return;
    const [largest] = [...this.shares]
      .filter((each) => !each.isClosed && each.onCrowded !== undefined && !this.hasSpace(each))
      .toSorted((a, b) => b.bytes - a.bytes);
    if (largest === undefined) {
      if (share.bytes > 0) this.exempt ??= share;
      return;
    }
    largest.isClosed = true;
    this.leaving = { share: largest, since: now };
    this.waiting.serve(() => true);
    largest.onCrowded!();
  }
}
