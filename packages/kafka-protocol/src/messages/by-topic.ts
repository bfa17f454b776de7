/**
 * Groups items by topic, as most messages need them. Keeps the order.
 * @param topicOf identifies the topic; default: its name
 */
export function byTopic<Item extends { readonly topic: string }>(
  items: Iterable<Item>,
  topicOf: (item: Item) => string = ({ topic }) => topic,
): ReadonlyMap<string, Item[]> {
  return Map.groupBy(items, topicOf);
}
