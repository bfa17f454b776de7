import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';

import type { Cluster } from '../cluster/cluster.js';
import { LogHistory } from '../cluster/log-history.js';
import type { TopicDirectory } from '../cluster/topic-directory.js';
import { LogUnavailable } from '../log.errors.js';
import { epochEnd } from './kafka-admin.js';

interface Request {
  readonly topics: [{ partitions: [{ leaderEpoch: number }] }];
}

/** Asks for epoch 6. Broker 1 believes that it leads in epoch 5, which began at offset 40. */
function askBeyondLeader(followersError: number) {
  const answerOf = (broker: number, leaderEpoch: number) =>
    broker === 1
      ? { errorCode: ErrorCode.NONE, leaderEpoch, endOffset: leaderEpoch > 5 ? -1 : 40 }
      : { errorCode: followersError };
  const connection = (broker: number) => ({
    send: async (_api: unknown, { topics }: Request) => ({
      topics: [{ partitions: [answerOf(broker, topics[0].partitions[0].leaderEpoch)] }],
    }),
  });
  const partitions = [{ partition: 0, leader: 1, leaderEpoch: 5, isr: [1, 2] }];
  const directory = {
    refresh: async () => ({ id: 'id', partitions }),
  } as unknown as TopicDirectory;
  const cluster = { connection, history: new LogHistory() } as unknown as Cluster;
  return epochEnd(cluster, directory, { topic: 't', partition: 0 }, 6);
}

describe('an epoch that the leader has not reached', () => {
  it('ends where the present one begins, if the cluster was restored', async () => {
    const ended = await askBeyondLeader(ErrorCode.UNKNOWN_LEADER_EPOCH);
    expect(ended).toEqual({ leaderEpoch: 4, endOffset: 40 });
  });

  it.each([ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.FENCED_LEADER_EPOCH])(
    'is no truncation if another replica knows it, and answers %d',
    (code) => expect(askBeyondLeader(code)).rejects.toBeInstanceOf(LogUnavailable),
  );
});
