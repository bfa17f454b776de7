/** The label of all names beyond the limit. No topic can have this name. */
export const OTHER = '(other)';

const MAX_NAMES = 50;

/**
 * Keeps counts for each value of a label, such as a topic's name. The first 50 names have their
 * own counts, and later ones share those of OTHER. Callers may keep the counts of a name while that
 * name is in use.
 */
export class BoundedLabel<Counts> {
  private readonly named = new Map<string, Counts>();
  private readonly unnamed = new Set<string>();
  private readonly other: Counts;

  constructor(private readonly create: () => Counts) {
    this.other = create();
  }

  of(name: string): Counts {
    return this.named.get(name) ?? this.add(name);
  }

  /**
   * The counts by label. It forgets the names that are no longer in use, and begins new ones at 0,
   * because Prometheus sees no increase in a series that begins with it.
   */
  collect(inUse: ReadonlySet<string>): readonly (readonly [label: string, counts: Counts])[] {
    for (const names of [this.named, this.unnamed])
      for (const name of names.keys()) if (!inUse.has(name)) names.delete(name);
    for (const name of inUse) this.of(name);
    return [...this.named, [OTHER, this.other]];
  }

  private add(name: string): Counts {
    if (this.named.size >= MAX_NAMES) this.unnamed.add(name);
    if (this.unnamed.has(name)) return this.other;
    const counts = this.create();
    this.named.set(name, counts);
    return counts;
  }
}
