/** How many of the operator's subscriptions a gauge names for each kind, and how many of tenants. */
export const MAX_NAMED = 50;

interface Ranked<Item> {
  readonly item: Item;
  readonly badness: number;
}

/**
 * The subscriptions with the highest badness. Tenants have places of their own, so they cannot hide
 * a subscription of the operator. Of equal ones, the earlier stays. It does not sort them all,
 * because a scrape would hold up deliveries. Pure.
 * @param badnessOf undefined leaves a subscription out
 */
export function worstOf<Item extends { readonly tenant: string | null }>(
  items: readonly Item[],
  badnessOf: (item: Item) => number | undefined,
): readonly Item[] {
  const ofOperator: Ranked<Item>[] = [];
  const ofTenants: Ranked<Item>[] = [];
  for (const item of items) {
    const badness = badnessOf(item);
    const ranking = item.tenant === null ? ofOperator : ofTenants;
    if (badness === undefined || badness <= (ranking[MAX_NAMED - 1]?.badness ?? -Infinity))
      continue;
    const rank = ranking.findLastIndex((ranked) => ranked.badness >= badness) + 1;
    ranking.splice(rank, 0, { item, badness });
    if (ranking.length > MAX_NAMED) ranking.pop();
  }
  return [...ofOperator, ...ofTenants].map(({ item }) => item);
}
