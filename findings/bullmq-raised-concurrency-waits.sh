#!/usr/bin/env bash
# BullMQ 6.9.0 with ioredis 5.8.2, on Redis 8.8.0. A worker runs one job, and two more wait. Its
# concurrency is raised from 1 to 3. Expected: the two start. Seen: they start only when the running
# job has ended, so raising it does not help a worker that is stuck on a long job. Needs micromamba.
set -euo pipefail
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . bullmq@6.9.0 ioredis@5.8.2
micromamba create -q -y -p "$folder/redis" -c conda-forge redis-server=8.8.0 >&2
redis/bin/redis-server --port 0 --unixsocket "$folder/socket" --save '' > redis.log &
until [ -S socket ]; do sleep 0.1; done
cat > run.mjs <<'JS'
import { Queue, Worker } from 'bullmq';
import { setTimeout as sleep } from 'node:timers/promises';
const connection = { path: process.argv[2] };
await new Queue('jobs', { connection }).addBulk(['a', 'b', 'c'].map((name) => ({ name })));
const started = [];
const worker = new Worker('jobs', () => new Promise((end) => started.push(end)), { connection });
while (started.length === 0) await sleep(50);
worker.concurrency = 3;
await sleep(12_000);
const before = started.length;
started[0]();
while (started.length < 3) await sleep(50);
console.log(`started after 12 s: ${before}; after the first job's end: ${started.length}`);
process.exit(0);
JS
seen=$(timeout 90 node run.mjs "$folder/socket")
echo "BullMQ 6.9.0: $seen"
[ "$seen" = "started after 12 s: 1; after the first job's end: 3" ] || { echo 'This has changed.'; exit 1; }
