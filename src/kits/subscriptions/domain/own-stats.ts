/** The fields of any kind's stats that count offsets, and so the events of all tenants. */
export interface OffsetStats {
  readonly partitions?: readonly { readonly lag: number }[];
  readonly offlinePartitions?: readonly number[] | undefined;
  readonly unread?: number;
}

/** Stats for a tenant: it learns whether offsets are left, but not how many. Pure. */
export function ownStats({ partitions = [], offlinePartitions, ...stats }: OffsetStats): object {
  const isCaughtUp =
    !stats.unread && offlinePartitions === undefined && partitions.every(({ lag }) => lag === 0);
  // The public contract of a queue's stats requires `unread`.
  return { ...stats, ...('unread' in stats && { unread: 0 }), isCaughtUp };
}
