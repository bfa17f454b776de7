import type { RateBuckets, TokenGrant, TokenRequest } from '../shared-rate.js';

/** The shared bucket of one subscription. */
export class MemoryBucket implements RateBuckets {
  statements = 0;
  isDown = false;
  private tokens = 0;
  private at = -Infinity;

  constructor(private readonly now: () => number) {}

  async take({ perSecond, capacity, wanted }: TokenRequest): Promise<TokenGrant> {
    this.statements += 1;
    if (this.isDown) throw new Error('Postgres is down.');
    const filled = Math.min(capacity, this.tokens + ((this.now() - this.at) * perSecond) / 1_000);
    const granted = Math.min(wanted, Math.floor(filled));
    this.tokens = filled - granted;
    this.at = this.now();
    return { granted, left: this.tokens };
  }
}
