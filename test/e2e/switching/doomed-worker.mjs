/** A worker of either system that gets `kill -9` in its first job. */
import { createRequire } from 'node:module';
import { Millrace } from '@millrace/client';

const { name, options, bullmq, millrace } = JSON.parse(process.argv[2]);
const die = () => process.kill(process.pid, 'SIGKILL');

if (millrace) await new Millrace(millrace).queue(name).work(die, options);
else {
  const { Worker } = createRequire(bullmq)('bullmq');
  await new Worker(name, die, options).waitUntilReady();
}
