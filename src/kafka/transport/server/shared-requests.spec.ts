import type { MessageHandler } from '@nestjs/microservices';

import { queueRequests } from '#kafka/contracts/queues.contracts.js';
import { testWebhook } from '#kafka/contracts/webhooks.contracts.js';
import { MessageSigner } from '../wire/message-signer.js';
import { withoutContent } from './consumed-record.js';
import { PartitionWorker } from './partition-worker.js';
import { SharedRequests } from './shared-requests.js';

describe('a request in a shared topic', () => {
  const contract = { ...queueRequests.stats, concurrency: 2 };
  const processed: string[] = [];
  const shared = new SharedRequests(
    'queues',
    { process: async (route) => void processed.push(route.contract.name) },
    new MessageSigner(Buffer.alloc(32)),
  );
  shared.add({ contract, handler: (async () => undefined) as MessageHandler });

  const recordOf = (name: string, deadline: number) => ({
    ...withoutContent({ topic: 't', partition: 0 }, 0),
    headers: { 'millrace-contract': name, 'millrace-deadline': String(deadline) },
  });
  const queueOf = (name: string, deadline: number) => shared.contractOf(recordOf(name, deadline));

  it('brings no invented name into logs and metrics', async () => {
    await shared.handle(recordOf('invented', Number.MAX_SAFE_INTEGER));
    expect(processed).toEqual(['queues.requests']);
  });

  it('waits in the queue of its contract', () => {
    expect(queueOf(contract.name, Number.MAX_SAFE_INTEGER)).toEqual({
      name: contract.name,
      concurrency: 2,
    });
  });

  it('starts a test of a webhook while hundreds of other tests hang', () => {
    shared.add({ contract: testWebhook, handler: (async () => undefined) as MessageHandler });
    const started: number[] = [];
    const worker = new PartitionWorker(shared.rules, ({ offset }) => {
      started.push(offset);
      return new Promise(() => undefined);
    });
    for (let offset = 0; offset <= 500; offset += 1)
      worker.enqueue({ ...recordOf(testWebhook.name, Number.MAX_SAFE_INTEGER), offset });
    expect(started.at(-1)).toBe(500);
  });

  it('takes no room there if it is late, and gets no queue for an invented name', () => {
    expect(queueOf(contract.name, 1)).toBeUndefined();
    expect(queueOf('invented', Number.MAX_SAFE_INTEGER)).toBeUndefined();
  });
});
