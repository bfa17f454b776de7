import { StateTable } from '#kafka/transport/state/state-table.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { subscriptionState } from '#kits/subscriptions/testing/subscription-state.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { EndDeletedTopics } from './end-deleted-topics.js';

describe('a deleted topic whose name is in use again', () => {
  it('has its webhooks checked in turns', async () => {
    const table = new StateTable<SubscriptionState>(async () => true);
    const state = subscriptionState({ deletedTopics: ['reused'] });
    const uids = Array.from({ length: 1_500 }, (_, uid) => `${uid}`);
    for (const uid of uids) table.apply({ uid, version: 1, state: { ...state, uid } });
    const checked: string[] = [];
    const store = {
      isAnyUsed: async () => true,
      async usedBy(page: readonly string[]) {
        checked.push(...page);
        return [];
      },
    };
    const directory = new SubscriptionDirectory(
      state.kind,
      table,
      new StateTable(async () => true),
    );
    const task = new EndDeletedTopics(directory, store as never, new TaskRunner());
    for (const turn of [uids.slice(0, 1_000), uids.slice(1_000), uids.slice(0, 1_000)]) {
      await task.execute();
      expect(checked.splice(0)).toEqual(turn);
    }
  });
});
