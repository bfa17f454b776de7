import type { SlotClaim } from '../../core/slot-shares.js';
import type { SlotLeases } from '../shared-slots.js';

/** The shared places of one subscription, without turns and expiry. */
export class MemorySlots implements SlotLeases {
  statements = 0;
  isDown = false;
  private readonly holders = new Map<string, number>();

  get held(): number {
    return [...this.holders.values()].reduce((sum, each) => sum + each, 0);
  }

  async claim({ holder, limit, running, wanted }: SlotClaim): Promise<number> {
    this.statements += 1;
    if (this.isDown) throw new Error('Postgres is down.');
    this.holders.delete(holder);
    const granted = Math.max(0, Math.min(wanted, limit - this.held));
    this.holders.set(holder, Math.max(running, granted));
    return granted;
  }
}
