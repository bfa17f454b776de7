import { fromRecord } from '#common/events/codec/kafka-binding.js';
import type { DeliveryStatus } from '#kafka/contracts/delivery-status.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { Principal } from '#shared/auth/principal.js';
import type { Step } from '../leasing/engine/partition-walk.js';
import { belongsIn, showMessage } from './show-message.js';

const keyWith = (scope: string) =>
  ({ scopes: new Set([scope]), tenant: null }) as unknown as Principal;
const [worker, manager] = [keyWith('consume'), keyWith('manage')];
const position = { topic: 'jobs', topicId: 't', partition: 0, offset: 0, leaderEpoch: 0 };
const record = { ...position, key: null, value: Buffer.from('1'), headers: [], timestamp: 0 };
const read = { ...record, event: fromRecord(record), summary: {} };
const step = {
  ...position,
  read,
  known: { rowId: '1', debug: { worker: 'w' } },
} as unknown as Step;
const QUEUE = { settings: {} } as SubscriptionState;
const DEAD = { state: 'dead-letter', deadLetterId: '1', progress: 5 } as const;
const letter = (key: Principal, status: DeliveryStatus) =>
  JSON.parse(showMessage(key, QUEUE, 'dead', step, status));

describe('a listed message', () => {
  it.each(['skipped', 'passed', 'gap'] as const)('with the outcome %s needs `manage`', (state) => {
    expect(belongsIn(worker, 'finished', step, { state })).toBe(false);
    expect(belongsIn(manager, 'finished', step, { state })).toBe(true);
  });

  it('has `debug` only with `manage`', () => {
    expect(letter(worker, DEAD).debug).toBeUndefined();
    expect(letter(manager, DEAD).debug).toEqual({ worker: 'w' });
  });

  it.each(['waiting', 'delayed', 'retrying'] as const)('is not %s after its end', (list) => {
    expect(belongsIn(worker, list, step, { state: 'retrying' })).toBe(true);
    expect(belongsIn(worker, list, step, { state: 'superseded' })).toBe(false);
  });

  it('that is dead shows nothing of a later replay', () => {
    expect(letter(worker, DEAD).progress).toBe(5);
    expect(letter(worker, { ...DEAD, deadLetterId: '2' }).progress).toBeUndefined();
    expect(letter(worker, { ...DEAD, state: 'delivered', result: 1 }).result).toBeUndefined();
  });
});
