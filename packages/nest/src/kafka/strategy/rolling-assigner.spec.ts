import kafkajs from 'kafkajs';

import { rollingAssigner } from './rolling-assigner.js';

const { MemberAssignment, MemberMetadata } = kafkajs.AssignerProtocol;
const { roundRobin } = kafkajs.PartitionAssigners;

const topics = ['requests', 'orders', 'payments'];
const config = { cluster: { findTopicPartitionMetadata: () => [{ partitionId: 0 }] } } as never;
const [former, rolling] = [
  roundRobin(config),
  rollingAssigner(roundRobin, new Set(['orders', 'payments']))(config),
];

/** The topics that a new leader gives to each member. The name says which version that is. */
async function assign(...names: string[]): Promise<Record<string, string[]>> {
  const members = names.map((memberId) => ({
    memberId,
    memberMetadata: (memberId.startsWith('old') ? former : rolling).protocol({ topics }).metadata,
  }));
  const shares = (await rolling.assign({ members, topics })).map(
    ({ memberId, memberAssignment }) => [
      memberId,
      Object.keys(MemberAssignment.decode(memberAssignment)!.assignment),
    ],
  );
  return Object.fromEntries(shares);
}

describe('the assigner of MillraceServer', () => {
  it('has the name of the one that it wraps, and subscribes to no moved topic', () => {
    const { name, metadata } = rolling.protocol({ topics });
    expect([name, MemberMetadata.decode(metadata)!.topics]).toEqual([former.name, ['requests']]);
  });

  it('spreads moved topics over the old members, and gives them to nobody without those', async () => {
    expect(await assign('new', 'old a', 'old b')).toEqual({
      new: ['requests'],
      'old a': ['orders'],
      'old b': ['payments'],
    });
    expect(await assign('new')).toEqual({ new: ['requests'] });
  });
});
