import { StateTable } from '#kafka/transport/state/state-table.js';
import { ADMIN } from '#kits/auth/principal.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { SubscriptionDirectory } from './subscription-directory.js';
import { SubscriptionNotFound } from './subscription.errors.js';
import { subscriptionState } from './testing/subscription-state.js';

const stream = subscriptionState({ uid: 's', id: 'a-stream', tenant: 'acme' });
const found = { ...stream, hiddenFields: new Map() };
const queue = subscriptionState({ uid: 'q', id: 'a-queue', kind: 'queue' });

/** A directory of streams. @param unread is applied when the table catches up */
function directoryOf(known: readonly SubscriptionState[], unread?: SubscriptionState) {
  let version = 0;
  const put = (uid: string, state: SubscriptionState | null) =>
    table.apply({ uid, version: ++version, state });
  const table = new StateTable<SubscriptionState>(async () => {
    if (unread !== undefined) put(unread.uid, unread);
    return true;
  });
  for (const state of known) put(state.uid, state);
  return {
    directory: new SubscriptionDirectory('stream', table, new StateTable(async () => true)),
    put,
  };
}

describe('a directory of subscriptions', () => {
  it('knows only those of its kind', async () => {
    const { directory } = directoryOf([stream, queue]);
    expect([...directory.values()]).toEqual([found]);
    expect([directory.find('s'), directory.find('q')]).toEqual([found, undefined]);
    await expect(directory.require('q')).rejects.toThrow(SubscriptionNotFound);
    await expect(directory.requireVisible(ADMIN, 'a-queue')).rejects.toThrow(SubscriptionNotFound);
  });

  it('reports the changes and deletions of its kind', () => {
    const { directory, put } = directoryOf([]);
    const changes: unknown[] = [];
    directory.onChange((...change) => changes.push(change));
    for (const state of [stream, queue]) put(state.uid, state);
    for (const { uid } of [stream, queue]) put(uid, null);
    expect(changes).toEqual([
      ['s', found],
      ['s', undefined],
    ]);
  });

  it('returns a change that was acknowledged before the request', async () => {
    const { directory } = directoryOf([stream], { ...stream, status: 'paused' });
    expect(await directory.require('s')).toMatchObject({ status: 'paused' });
  });

  it("hides a subscription from another tenant, and from a former namesake's token", async () => {
    const { directory } = directoryOf([stream]);
    const grant = { keyUid: 'key', subscriptionUid: 's', expiresAt: new Date(0) };
    const caller = { ...ADMIN, tenant: 'acme', grant };
    expect(await directory.requireVisible(caller, 'a-stream')).toEqual(found);
    for (const change of [{ tenant: 'other' }, { grant: { ...grant, subscriptionUid: 'former' } }])
      await expect(directory.requireVisible({ ...caller, ...change }, 'a-stream')).rejects.toThrow(
        SubscriptionNotFound,
      );
  });
});
