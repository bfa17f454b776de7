import type { MessageHandler } from '@nestjs/microservices';

import { queueRequests } from '#kafka/contracts/queues.contracts.js';
import { withoutContent } from './consumed-record.js';
import { SharedRequests } from './shared-requests.js';

describe('a request in a shared topic', () => {
  const contract = { ...queueRequests.stats, concurrency: 2 };
  const shared = new SharedRequests('queues', { process: async () => undefined });
  shared.add({ contract, handler: (async () => undefined) as MessageHandler });

  const queueOf = (name: string, deadline: number) =>
    shared.contractOf({
      ...withoutContent({ topic: 't', partition: 0 }, 0),
      headers: { 'millrace-contract': name, 'millrace-deadline': String(deadline) },
    });

  it('waits in the queue of its contract', () => {
    expect(queueOf(contract.name, Number.MAX_SAFE_INTEGER)).toEqual({
      name: contract.name,
      concurrency: 2,
    });
  });

  it('takes no room there if it is late, and gets no queue for an invented name', () => {
    expect(queueOf(contract.name, 1)).toBeUndefined();
    expect(queueOf('invented', Number.MAX_SAFE_INTEGER)).toBeUndefined();
  });
});
