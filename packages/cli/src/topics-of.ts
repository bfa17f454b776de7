/** A definition or a view with one topic, or a webhook's with several. */
export interface WithTopics {
  readonly topic?: string;
  readonly topics?: readonly string[] | 'portal';
  readonly currentTopics?: readonly string[];
}

/** The topics that it names. A definition with `topics: portal` names none. */
export const topicsOf = ({ topic, topics, currentTopics }: WithTopics): readonly string[] =>
  currentTopics ?? (typeof topics === 'object' ? topics : topic === undefined ? [] : [topic]);
