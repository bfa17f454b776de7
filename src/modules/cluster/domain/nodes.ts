import type { DiskInfo, Layout, QuorumInfo } from '#model/log/cluster-info.js';

/** Leader and followers vote. An observer only copies the metadata log. */
export const quorumRoles = ['leader', 'follower', 'observer'] as const;

/** A running node fetches twice a second, so a lag of a few records is normal. */
const BEHIND_AFTER_MS = 5_000;

/** Compares each node of the quorum with its leader. */
export function quorumOf({ quorum }: QuorumInfo) {
  if (quorum === null) return null;
  const { replicas, ...log } = quorum;
  const leader = replicas.find(({ id, isVoter }) => isVoter && id === log.leader);
  const end = leader?.endOffset ?? log.highWatermark;
  const nodes = replicas.map((replica) => {
    const { id, isVoter, endOffset, caughtUpAt } = replica;
    const behindMs = (leader?.caughtUpAt ?? 0) - (caughtUpAt ?? 0);
    const otherRole = isVoter ? 'follower' : 'observer';
    return {
      id,
      role: replica === leader ? 'leader' : otherRole,
      endOffset,
      lag: endOffset === null ? null : Math.max(0, end - endOffset),
      isBehind: endOffset === null || behindMs > BEHIND_AFTER_MS,
      caughtUpAt: caughtUpAt === null ? null : new Date(caughtUpAt).toISOString(),
    };
  });
  return { ...log, nodes: nodes.sort((a, b) => a.id - b.id) };
}

/** The brokers, each with its numbers of partitions and its disks. */
export function brokersOf({ brokers, topics }: Layout, { byBroker }: DiskInfo) {
  const partitions = topics.flatMap((topic) => topic.partitions);
  return brokers.map((broker) => ({
    ...broker,
    leaders: partitions.filter(({ leader }) => leader === broker.id).length,
    replicas: partitions.filter(({ replicas }) => replicas.includes(broker.id)).length,
    disks: byBroker.get(broker.id) ?? null,
  }));
}
