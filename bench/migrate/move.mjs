/** One move of the log, in a process of its own. Prints its figures as JSON. */
import { LogMove } from '../../dist/platform/migrate/log/log-move.js';

const [source, target] = process.argv.slice(2).map((list) => ({ brokers: list.split(',') }));
const began = performance.now();
const move = new LogMove({ source, target, prefix: 'bench.', notes: {}, save: async () => {} });
const { records } = await move.check();
await move.copy();
move.close();
const seconds = (performance.now() - began) / 1000;
process.stdout.write(
  JSON.stringify({ records, seconds, megabytes: process.resourceUsage().maxRSS / 1024 }),
);
