import { getTopic } from '#kafka/contracts/catalog.contracts.js';
import type { TransportCore } from '../transport-core.js';
import { ReplyAddressInvalid } from '../transport.errors.js';
import { headerNames } from '../wire/headers.js';
import { TopicNames } from '../wire/topic-names.js';
import type { ConsumedRecord } from './consumed-record.js';
import { ReplyAddresses } from './reply-addresses.js';

describe('a missing reply topic', () => {
  it.each([
    ['is awaited for a new command', 3_600_000, 3],
    ['is not awaited for a command that has queued', -10_000, 1],
  ])('%s', async (_, fromNowMs, expected) => {
    let asked = 0;
    const describeTopic = () => {
      asked += 1;
      return Promise.resolve(undefined);
    };
    const core = { names: new TopicNames('m.'), log: { admin: { describeTopic } } };
    const record = {
      headers: { [headerNames.replyTopic]: 'm.reply.none' },
      rawHeaders: [],
      timestamp: Date.now() + fromNowMs,
    } as unknown as ConsumedRecord;
    const addresses = new ReplyAddresses(core as unknown as TransportCore);

    await expect(addresses.of(getTopic, record, false)).rejects.toThrow(ReplyAddressInvalid);

    expect(asked).toBe(expected);
  });
});
