import { setTimeout as pause } from 'node:timers/promises';
import { loadPackage } from '../queues/clients.mjs';
import { CLIENT, pgBoss } from '../queues/systems/pg-boss.mjs';

const QUEUE = 'later';
/** As many as a batch of Millrace's dispatcher. */
const BATCH = 4_000;
const WORKERS = 2;

/** Starts pg-boss, with the same interface as Millrace has in this benchmark. */
export async function startPgBoss() {
  const { title, target, stop } = await pgBoss.start();
  const PgBoss = await loadPackage(CLIENT);
  const options = { connectionString: target.url, supervise: false, schedule: false };
  const boss = await new PgBoss(options).start();
  await boss.createQueue(QUEUE);
  return {
    title,
    schedule: (payloads, startAfter) =>
      boss.insert(payloads.map((data) => ({ name: QUEUE, data, startAfter }))),
    /** Its best case: no handler, no polling interval, and no sorting by priority. */
    async drain(count) {
      let done = 0;
      const work = async () => {
        while (done < count) {
          const jobs = await boss.fetch(QUEUE, { batchSize: BATCH, priority: false });
          if (jobs.length === 0) await pause(10);
          else
            await boss.complete(
              QUEUE,
              jobs.map(({ id }) => id),
            );
          done += jobs.length;
        }
      };
      await Promise.all(Array.from({ length: WORKERS }, work));
    },
    async stop() {
      await boss.stop({ graceful: false });
      // Its connections are still closing, and report that the server ends.
      boss.on('error', () => undefined);
      await stop();
    },
  };
}
