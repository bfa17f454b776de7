import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { encodeAssignment } from '../group/member-metadata.js';
import type { BrokerLine } from './broker-line.js';
import { readQuorum } from './cluster-inspector.js';
import { readCommits } from './read-commits.js';
import { readLayout, type Metadata } from './read-layout.js';
import { readMembers } from './read-members.js';
import { Survey } from './survey.js';

/** A survey of brokers that support only these APIs, by name. */
function surveyOf(answers: Record<string, object>): Survey {
  const line = {
    newestVersion: (_: number, { name }: { name: string }) => (name in answers ? 99 : -1),
    send: async (_: number, __: string, [{ name }]: [{ name: string }]) => answers[name],
  };
  return new Survey(line as unknown as BrokerLine, 'ask');
}

const metadata = {
  brokers: [1, 2].map((nodeId) => ({ nodeId, host: '::1', port: nodeId, rack: null })),
  topics: [
    { name: 'orders', partitions: [{ partitionIndex: 0, leaderId: -1, replicaNodes: [3] }] },
  ],
} as unknown as Metadata;

const layoutOf = (answers = {}) => readLayout(surveyOf(answers), metadata, async (id) => id === 1);

describe('a survey', () => {
  it('finds brokers that are down by their replicas, or by their registration', async () => {
    const fenced = { brokerId: 4, host: 'four', port: 4, rack: 'b', isFenced: true };
    const { brokers, topics } = await layoutOf({
      DescribeCluster: { errorCode: 0, brokers: [fenced] },
    });
    expect(brokers).toMatchObject([
      { id: 1, state: 'up', address: '[::1]:1' },
      { id: 2, state: 'unreachable' },
      { id: 3, state: 'down', address: null },
      { id: 4, state: 'down', address: 'four:4' },
    ]);
    expect(topics).toMatchObject([{ minInSyncReplicas: null, partitions: [{ leader: null }] }]);
  });

  it.each([
    ['unsupported', {}],
    ['forbidden', { DescribeQuorum: { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED } }],
    ['unavailable', { DescribeQuorum: { errorCode: ErrorCode.REQUEST_TIMED_OUT } }],
  ])('reports a part that is %s', async (reason, answers) => {
    expect(await readQuorum(surveyOf(answers), await layoutOf())).toMatchObject({
      quorum: null,
      omissions: [{ part: 'quorum', reason }],
    });
  });

  it('reads only the valid assignments of consumers', async () => {
    const assigned = [{ topic: 'orders', partition: 2 }];
    const group = (groupId: string, protocolType: string, memberAssignment: Buffer) => ({
      errorCode: 0,
      groupId,
      protocolType,
      members: [{ clientHost: '/10.0.0.7', memberAssignment }],
    });
    const groups = [
      group('valid', 'consumer', encodeAssignment(assigned)),
      group('garbled', 'consumer', Buffer.from('no assignment')),
      group('workers', 'connect', encodeAssignment(assigned)),
    ];
    const survey = surveyOf({ DescribeGroups: { groups } });
    const listed = groups.map(({ groupId: id }) => ({ id, type: 'classic' }));
    const members = await readMembers(survey, 1, [...listed, { id: 'joins', type: 'streams' }]);
    expect([...members]).toMatchObject([
      ['valid', [{ host: '10.0.0.7', assigned }]],
      ['garbled', [{ assigned: null }]],
      ['workers', [{ assigned: null }]],
    ]);
    expect(survey.observed.omissions).toMatchObject([{ part: 'members', reason: 'unsupported' }]);
  });

  describe('of share groups', () => {
    const jobs = { id: 'jobs', type: 'share' };

    it('keeps the other groups if Kafka lacks their requests', async () => {
      const billing = { errorCode: 0, groupId: 'billing', members: [], topics: [] };
      const answer = { groups: [billing] };
      const survey = surveyOf({ DescribeGroups: answer, OffsetFetch: answer });
      const groups = [jobs, { id: 'billing', type: 'classic' }];
      for (const read of [readMembers, readCommits])
        expect([...(await read(survey, 1, groups))]).toEqual([['billing', []]]);
      expect(survey.observed.omissions).toMatchObject([
        { part: 'members', reason: 'unsupported' },
        { part: 'lag', reason: 'unsupported' },
      ]);
    });

    it.each([
      ['that nobody has read', { startOffset: -1 }, [], []],
      ['without a lag', { startOffset: 7 }, [{ offset: 7, lag: null }], ['unsupported']],
      [
        'that fails',
        { startOffset: 0, errorCode: ErrorCode.LEADER_NOT_AVAILABLE },
        [{ offset: null, lag: null }],
        ['unavailable'],
      ],
    ])('invents no number for a partition %s', async (_, fields, commits, reasons) => {
      const partitions = [{ partitionIndex: 0, errorCode: 0, lag: -1, ...fields }];
      const groups = [{ errorCode: 0, groupId: 'jobs', topics: [{ topicName: 't', partitions }] }];
      const survey = surveyOf({ DescribeShareGroupOffsets: { groups } });
      expect((await readCommits(survey, 1, [jobs])).get('jobs')).toMatchObject(commits);
      expect(survey.observed.omissions.map(({ reason }) => reason)).toEqual(reasons);
    });
  });
});
