import { RejectMessage, type WorkHandler } from '@millrace/client';

import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { backgroundLoops } from '../support/background.js';
import { publishLabels } from '../support/webhooks.js';

/** `work` of the Node client. Its timing is tested beside its source. */
export function clientWorkersStory(millrace: () => MillraceClient): void {
  describe("the client's worker", () => {
    const run = backgroundLoops();

    it('acknowledges, returns and rejects messages', async () => {
      const topic = await millrace().createTopic({ partitions: 1 });
      const queue = await millrace().createQueue(topic);
      await publishLabels(millrace(), topic, 'good', 'flaky', 'bad');
      const [seen, errors]: [string[], unknown[]] = [[], []];
      const handle: WorkHandler = ({ event: { data }, deliveryCount }) => {
        seen.push(`${data} ${deliveryCount}`);
        if (data === 'bad') throw new RejectMessage('No total.'.repeat(200));
        if (data === 'flaky' && deliveryCount === 1) throw new Error('Not now.');
      };
      const options = {
        concurrency: 3,
        leaseSeconds: 600,
        onError: (error: unknown) => errors.push(error),
      };
      const stop = run((signal) =>
        millrace()
          .library()
          .work(queue, handle, { ...options, signal }),
      );
      await eventually(
        () => seen,
        ({ length }) => length === 4,
      );
      await stop();

      expect(seen.sort()).toEqual(['bad 1', 'flaky 1', 'flaky 2', 'good 1']);
      expect(errors).toHaveLength(2);
      expect(await millrace().must('GET', `/v1/queues/${queue}/stats`)).toMatchObject({
        backlog: 0,
      });
      expect(await millrace().must('GET', `/v1/subscriptions/${queue}/dead-letters`)).toMatchObject(
        {
          data: [{ eventId: 'bad', error: { message: expect.stringContaining('No total.') } }],
        },
      );
    });
  });
}
