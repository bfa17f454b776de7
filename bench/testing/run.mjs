/** `npm run bench -- testing [ROUNDS]`: the test kit against a first `millrace serve`. */
import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildPackages } from '../../scripts/ready-to-run.mjs';

const root = resolve(import.meta.dirname, '../..');
/** Inside the checkout, where the package finds its dependencies. */
const installed = join(root, 'tarballs/bench');
const definitions = {
  topics: { orders: {} },
  subscriptions: {
    invoices: { topic: 'orders', kind: 'queue' },
    partner: { topic: 'orders', kind: 'webhook', webhook: { url: 'http://127.0.0.1:1' } },
  },
};
const times = {};
// Node reads these certificates at each start, and `serve` below runs without them.
delete process.env.NODE_EXTRA_CA_CERTS;

async function timed(name, work) {
  const startedAt = performance.now();
  const result = await work();
  (times[name] ??= []).push(performance.now() - startedAt);
  return result;
}

async function serve() {
  const cwd = mkdtempSync(join(tmpdir(), 'millrace-bench-'));
  const args = ['serve', '--port=0', '--kafka-port=0', '--log-level=error'];
  const env = { PATH: process.env.PATH };
  const child = fork(join(installed, 'bin/millrace.mjs'), args, { cwd, env });
  await timed('first serve', () => once(child, 'message'));
  child.kill();
  await once(child, 'exit');
  rmSync(cwd, { recursive: true });
}

async function test(startMillrace) {
  const millrace = await timed('startMillrace', () => startMillrace({ definitions }));
  for (let count = 0; count < 5; count += 1) {
    await millrace.client.publish('orders', { data: count });
    const handled = new AbortController();
    await timed('first job', () =>
      millrace.client.work('invoices', () => handled.abort(), { signal: handled.signal }),
    );
    await timed('reset', millrace.reset);
  }
  await timed('stop', millrace.stop);
}

rmSync(installed, { recursive: true, force: true });
await buildPackages();
execFileSync(process.execPath, [join(root, 'scripts/server-package.mjs'), installed, '--with-kit']);
const kit = await import(pathToFileURL(join(installed, 'packages/testing/dist/index.js')).href);
await (await kit.startMillrace()).stop();
for (let round = Number(process.argv[2] ?? 5); round > 0; round -= 1) {
  await serve();
  await test(kit.startMillrace);
}
rmSync(installed, { recursive: true });

const median = (name) => times[name].toSorted((a, b) => a - b)[times[name].length >> 1];
console.table(
  Object.keys(times).map((step) => ({
    step,
    'median ms': Math.round(median(step)),
    spread: [Math.min, Math.max].map((end) => Math.round(end(...times[step]))).join(' to '),
    'of first serve': Number((median(step) / median('first serve')).toFixed(3)),
  })),
);
