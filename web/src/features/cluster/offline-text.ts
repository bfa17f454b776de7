/** Names the partitions that nobody can read now. */
export const offlineText = (partitions: readonly number[]): string =>
  `Kafka has no leader for ${partitions.length === 1 ? 'partition' : 'partitions'} ${partitions.join(', ')}.`;
