import { lowerBound } from './lower-bound.js';

/** The place of a page in a list that has stretches in the order of ids. */
export interface IdWindow {
  /** The id in the page's cursor. */
  readonly afterId?: string;
  readonly count: number;
  readonly isDescending?: boolean;
}

/** Entities in the order of their ids. Two may have the same id. */
export class IdOrder<Item extends { readonly id: string; readonly uid: string }> {
  private readonly items: Item[];

  constructor(items: Iterable<Item>) {
    this.items = [...items].sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  get size(): number {
    return this.items.length;
  }

  add(item: Item): void {
    this.items.splice(this.countBefore(item.id), 0, item);
  }

  remove({ id, uid }: Item): void {
    for (let at = this.countBefore(id); this.items[at]?.id === id; at += 1)
      if (this.items[at]!.uid === uid) this.items.splice(at, 1);
  }

  /** The first wanted items after an id, or from the beginning. */
  take({ afterId, count, isDescending }: IdWindow, isWanted: (item: Item) => boolean): Item[] {
    const edge = isDescending ? this.size : 0;
    const from = afterId === undefined ? edge : this.countBefore(afterId);
    const taken: Item[] = [];
    for (let step = 0; taken.length < count; step += 1) {
      const item = this.items[isDescending ? from - 1 - step : from + step];
      if (item === undefined) break;
      if (item.id !== afterId && isWanted(item)) taken.push(item);
    }
    return taken;
  }

  private countBefore(id: string): number {
    return lowerBound(this.items, (item) => item.id >= id);
  }
}
