/** The most bytes of one partition. Its fetching goes on when half of them are left. */
const PARTITION_BYTES = 4 * 1024 * 1024;
/** Beyond this, a consumer's partitions keep only an equal share of it each. */
const CONSUMER_BYTES = 32 * 1024 * 1024;

/**
 * Bounds the memory of a consumer's fetched records, to twice `CONSUMER_BYTES` and one record for
 * each partition. Partitions that are stuck cannot take the room of the others. Pure.
 */
export class FetchBudget {
  /** The records of each partition that is read from Kafka. */
  readonly holders = new Set<{ readonly bytes: number }>();

  /** How many bytes a partition may hold now, with those that it has. */
  limitOf(own: { readonly bytes: number }): number {
    let free = CONSUMER_BYTES;
    for (const each of this.holders) if (each !== own) free -= each.bytes;
    return Math.max(free, CONSUMER_BYTES / this.holders.size);
  }

  /** The bytes at which a partition's fetching stops. */
  fullAt(own: { readonly bytes: number }): number {
    return Math.min(PARTITION_BYTES, this.limitOf(own));
  }
}
