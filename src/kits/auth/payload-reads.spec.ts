import { jest } from '@jest/globals';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { TransportCore } from '#kafka/transport/transport-core.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { PayloadReads } from './payload-reads.js';
import { ADMIN } from './principal.js';

const ada = { ...ADMIN, keyUid: 'ada', person: 'ada@example.com' };
let sent: AuditEntry[];
let tasks: TaskRunner;
let reads: PayloadReads;

beforeEach(() => {
  jest.useFakeTimers();
  [sent, tasks] = [[], new TaskRunner()];
  const send = async ([{ records }]: [{ records: [{ value: Buffer }] }]) =>
    sent.push(...JSON.parse(records[0].value.toString()).entries);
  const core = {
    names: { of: () => 'activity.requests' },
    signer: { sign: () => 'signature' },
    topics: { ensure: async () => undefined },
    sender: { send },
  } as unknown as TransportCore;
  reads = new PayloadReads(core, { now: () => new Date(), monotonicMs: () => Date.now() }, tasks);
});
afterEach(() => void jest.useRealTimers());

describe('reads of payloads', () => {
  it('get an entry at once, then one in ten minutes, and the rest at the stop', async () => {
    for (let minute = 0; minute < 15; minute += 1) {
      reads.note(ada, 'topics/orders');
      await jest.advanceTimersByTimeAsync(61_000);
    }
    await tasks.finish();
    expect(sent.map(({ details }) => details.count)).toEqual([1, 9, 5]);
    expect(sent[1]).toMatchObject({
      actor: { person: ada.person },
      details: { resources: ['topics/orders'] },
    });
  });

  it('cannot hide behind many other names', async () => {
    for (let n = 0; n < 50; n += 1) reads.note(ada, `topics/${n}`);
    await tasks.finish();
    expect(sent.flatMap(({ details }) => details.resources)).toHaveLength(50);
  });
});
