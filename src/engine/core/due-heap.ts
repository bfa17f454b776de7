interface Waiting<Item> {
  readonly item: Item;
  readonly due: number;
}

const STALE_ENTRIES = 256;

/** Items ordered by their due time, in a binary heap. Each item has one due time. Pure. */
export class DueHeap<Item> {
  private readonly heap: Waiting<Item>[] = [];
  private readonly dues = new Map<Item, number>();

  get size(): number {
    return this.dues.size;
  }

  /** The earliest due time, or undefined if the heap is empty. */
  get nextDue(): number | undefined {
    this.dropStale();
    return this.heap[0]?.due;
  }

  get first(): Item | undefined {
    this.dropStale();
    return this.heap[0]?.item;
  }

  /** All items, in the order in which they were added. */
  get items(): Iterable<Item> {
    return this.dues.keys();
  }

  has(item: Item): boolean {
    return this.dues.has(item);
  }

  /** Adds an item, or changes its due time. */
  set(item: Item, due: number): void {
    if (this.dues.get(item) === due) return;
    this.dues.set(item, due);
    this.heap.push({ item, due });
    this.rise(this.heap.length - 1);
    // Rebuild the heap, or stale entries stay until they reach the top, which can take hours.
    if (this.heap.length > 2 * this.dues.size + STALE_ENTRIES) this.rebuild();
  }

  delete(item: Item): void {
    this.dues.delete(item);
  }

  /** Removes and returns the earliest item that is due. */
  take(now: number): Item | undefined {
    this.dropStale();
    const first = this.heap[0];
    if (first === undefined || first.due > now) return undefined;
    this.removeFirst();
    this.dues.delete(first.item);
    return first.item;
  }

  private rebuild(): void {
    const all = [...this.dues];
    this.heap.length = 0;
    this.dues.clear();
    for (const [item, due] of all) this.set(item, due);
  }

  private dropStale(): void {
    for (let first = this.heap[0]; first !== undefined; first = this.heap[0]) {
      if (this.dues.get(first.item) === first.due) return;
      this.removeFirst();
    }
  }

  private removeFirst(): void {
    const last = this.heap.pop();
    if (last === undefined || this.heap.length === 0) return;
    this.heap[0] = last;
    this.sink(0);
  }

  private rise(start: number): void {
    for (let at = start; at > 0;) {
      const parent = (at - 1) >> 1;
      if (this.dueAt(parent) <= this.dueAt(at)) return;
      this.swap(parent, at);
      at = parent;
    }
  }

  private sink(start: number): void {
    for (let at = start; ;) {
      const left = 2 * at + 1;
      const smaller = this.dueAt(left + 1) < this.dueAt(left) ? left + 1 : left;
      if (this.dueAt(smaller) >= this.dueAt(at)) return;
      this.swap(smaller, at);
      at = smaller;
    }
  }

  private dueAt(index: number): number {
    return this.heap[index]?.due ?? Infinity;
  }

  private swap(a: number, b: number): void {
    const [one, other] = [this.heap[a], this.heap[b]];
    if (one === undefined || other === undefined) return;
    this.heap[a] = other;
    this.heap[b] = one;
  }
}
