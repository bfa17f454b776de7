/** One queue with several types of job, a limit for each tenant, and callers that await results. */
import { setTimeout as pause } from 'node:timers/promises';
import { RejectMessage, RetryMessage } from '@millrace/client';
import { RETENTION_SECONDS } from '../installation.mjs';

const VERSIONS = [1, 2, 3];

export async function start(run) {
  const { installation, ledger, latencies, sending, receiving } = run;
  const { call, client } = installation;
  await call('PUT', '/v1/topics/jobs', { partitions: 4, retentionSeconds: RETENTION_SECONDS });
  await call('PUT', '/v1/subscriptions/jobs', {
    kind: 'queue',
    topic: 'jobs',
    deadLetterRetentionSeconds: RETENTION_SECONDS,
    queue: { resultSeconds: 120, perTenant: { concurrency: 2 } },
  });

  let uniqueRuns = 0;
  const handlers = {
    async mail({ event: { data }, attempts }) {
      if (attempts === 1) latencies.add('job', data.at);
      await pause(20);
      if (data.round % 10 === 0 && attempts === 1) throw new RetryMessage(5, 'test');
      ledger.arrive('jobs', data.round);
    },
    async report({ event: { data } }, { progress }) {
      progress({ percent: 50 });
      await pause(300);
      if (data.fails) throw new RejectMessage('test');
      return data.round * 2;
    },
    async reindex({ event: { data } }) {
      await pause(200);
      uniqueRuns += 1;
      // The first version may have started, but the second must usually give way to the third.
      if (uniqueRuns > 2.5 * data.round + 10) run.fail('Unique jobs are not merged.');
      if (data.version === VERSIONS.at(-1)) ledger.arrive('unique jobs', data.round);
    },
  };
  receiving.every(1, (_, signal) =>
    client.work('jobs', handlers, { signal, concurrency: 16, onError: run.failUnlessPlanned }),
  );

  function publish(type, data, uniqueKey) {
    return client.publish('jobs', { type, tenant: `team-${data.round % 50}`, data, uniqueKey });
  }

  async function awaitReport(round) {
    const fails = round % 5 === 0;
    ledger.expect('awaited results', `${round}: ${fails ? 'failed' : round * 2}`);
    const job = await publish('report', { round, fails });
    const { handled, result } = await client.waitFor(job, { timeoutSeconds: 180 });
    ledger.arrive('awaited results', `${round}: ${handled ? result : 'failed'}`);
  }

  sending.every(0.5, async (round) => {
    ledger.expect('jobs', round);
    await publish('mail', { round, at: Date.now() });
  });
  sending.every(5, async (round) => sending.add(awaitReport(round)));
  sending.every(6, async (round) => {
    ledger.expect('unique jobs', round);
    for (const version of VERSIONS) await publish('reindex', { round, version }, `page-${round}`);
  });
}
