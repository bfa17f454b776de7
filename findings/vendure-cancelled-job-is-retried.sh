#!/usr/bin/env bash
# Vendure 3.7.3, with its in-memory queue. A running job is cancelled, and its process then throws,
# as Vendure's own processes do. Expected: it stays cancelled. Seen: if it has a retry left, it
# runs again and completes, because Job.fail looks at the retries before the state.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --ignore-scripts --prefix . @vendure/core@3.7.3
cat > run.mjs <<'JS'
import { Job, Logger, NoopLogger } from '@vendure/core';
import { InMemoryJobQueueStrategy } from '@vendure/core/dist/job-queue/in-memory-job-queue-strategy.js';
import { setTimeout as sleep } from 'node:timers/promises';
Logger.useLogger(new NoopLogger());
const strategy = new InMemoryJobQueueStrategy();
strategy.init({ get: () => ({ isWorker: false }) });
async function cancelWith(retries) {
  const queueName = `export-${retries}`;
  let runs = 0;
  await strategy.start(queueName, async (job) => {
    if (++runs > 1) return;
    while (job.state !== 'CANCELLED') await sleep(20);
    throw new Error('Job was cancelled');
  });
  const { id } = await strategy.add(new Job({ queueName, data: {}, retries }));
  while (runs === 0) await sleep(20);
  await strategy.cancelJob(id);
  await sleep(5000);
  return `retries ${retries}: ${(await strategy.findOne(id)).state}, runs ${runs}`;
}
console.log((await Promise.all([0, 1].map(cancelWith))).join('; '));
process.exit(0);
JS
seen=$(timeout 90 node run.mjs)
echo "Vendure 3.7.3: $seen"
[ "$seen" = 'retries 0: CANCELLED, runs 1; retries 1: COMPLETED, runs 2' ] || { echo 'This has changed.'; exit 1; }
