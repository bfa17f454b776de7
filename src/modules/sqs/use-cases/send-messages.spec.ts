import { LogUnavailable } from '#kafka/client/log.errors.js';
import { RequestTimedOut } from '#kafka/transport/transport.errors.js';
import { ADMIN } from '#kits/auth/principal.js';
import type { EventToPublish } from '#kits/publishing/ingest-client.js';
import { SendMessages } from './send-messages.js';

/** Sends a message whose first try fails. @returns `isUnique` of each try */
async function triesAfter(error: Error, isFifo = false) {
  const subscription = { topic: 'a', tenant: null, filters: [{ filter: null }] };
  const queue = { name: 'a', isFifo, subscription, topic: { maxEventBytes: 1e6 } };
  const tries: unknown[] = [];
  const publish = async ({ isUnique }: EventToPublish) => {
    if (tries.push(isUnique) === 1) throw error;
    return { offset: 0 };
  };
  const directory = { require: async () => queue };
  const ofFifo = isFifo && { MessageGroupId: 'a', MessageDeduplicationId: 'a' };
  const sending = new SendMessages(directory as never, { publish } as never, {} as never);
  await sending.execute(ADMIN, 'a', [{ MessageBody: 'text', ...ofFifo }]);
  return tries;
}

describe('a message that may be stored already', () => {
  const ingestDied = new RequestTimedOut('store', 1);

  it('is sent again only through ingest, which finds it', async () => {
    expect(await triesAfter(ingestDied)).toEqual([true, false]);
  });

  it('is not sent again after a direct write, which nobody could find', async () => {
    expect(await triesAfter(new LogUnavailable('Kafka does not respond.'))).toEqual([true]);
  });

  it('always goes through ingest in a FIFO queue', async () => {
    expect(await triesAfter(ingestDied, true)).toEqual([false, false]);
  });
});
