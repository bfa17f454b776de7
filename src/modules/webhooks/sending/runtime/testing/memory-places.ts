import type { PlaceClaim } from '../../core/place-shares.js';
import type { PlaceLeases } from '../shared-places.js';

/** The shared places of one subscription, without turns and expiry. */
export class MemoryPlaces implements PlaceLeases {
  statements = 0;
  isDown = false;
  private readonly holders = new Map<string, number>();

  get held(): number {
    return [...this.holders.values()].reduce((sum, each) => sum + each, 0);
  }

  async claim({ holder, limit, running, wanted }: PlaceClaim): Promise<number> {
    this.statements += 1;
    if (this.isDown) throw new Error('Postgres is down.');
    this.holders.delete(holder);
    const granted = Math.max(0, Math.min(wanted, limit - this.held));
    this.holders.set(holder, Math.max(running, granted));
    return granted;
  }
}
