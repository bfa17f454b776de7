/**
 * Keeps a moved topic flowing while a consumer group has members of two versions (ADR 330).
 *
 * The leader of a kafkajs group divides its own topics among all members, whatever they subscribe
 * to. So a new leader would give the topic to nobody, and an old one would give partitions to new
 * members, which would ignore them. A new member therefore stays ready to read the topic, but does
 * not name it in its subscription. As the leader, it gives the topic to those who do.
 */
import { isDeepStrictEqual } from 'node:util';
import kafkajs, { type GroupMember, type PartitionAssigner } from 'kafkajs';

const { MemberAssignment, MemberMetadata } = kafkajs.AssignerProtocol;

const subscribes = ({ memberMetadata }: GroupMember, topic: string): boolean =>
  MemberMetadata.decode(memberMetadata)?.topics.includes(topic) === true;

/**
 * Wraps an assigner of kafkajs. It keeps its name, so that both versions can be in one group.
 * @param moved the topics that queues serve. It may be filled until the consumer runs.
 */
export const rollingAssigner =
  (create: PartitionAssigner, moved: ReadonlySet<string>): PartitionAssigner =>
  (config) => {
    const inner = create(config);
    const kept = (topics: string[]): string[] => topics.filter((topic) => !moved.has(topic));
    return {
      name: inner.name,
      version: inner.version,
      protocol: ({ topics }) => inner.protocol({ topics: kept(topics) }),
      async assign({ members, topics }) {
        const parts = [{ members, topics: kept(topics) }];
        for (const topic of topics.filter((each) => moved.has(each))) {
          const readers = members.filter((member) => subscribes(member, topic));
          // Topics of the same readers go together, or each would begin with the first reader.
          const part = parts.slice(1).find((each) => isDeepStrictEqual(each.members, readers));
          if (part) part.topics.push(topic);
          else parts.push({ members: readers, topics: [topic] });
        }
        const merged = new Map<string, Parameters<typeof MemberAssignment.encode>[0]>();
        for (const part of parts.filter((each) => each.members.length > 0))
          for (const { memberId, memberAssignment } of await inner.assign(part)) {
            const share = MemberAssignment.decode(memberAssignment);
            const earlier = merged.get(memberId);
            const assignment = { ...earlier?.assignment, ...share?.assignment };
            if (share) merged.set(memberId, { ...(earlier ?? share), assignment });
          }
        return Array.from(merged, ([memberId, share]) => ({
          memberId,
          memberAssignment: MemberAssignment.encode(share),
        }));
      },
    };
  };
