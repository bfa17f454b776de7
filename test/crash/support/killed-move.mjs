/** `OPTIONS STEP…`: a move that prints the first step that is not listed, and kills itself there. */
import { writeSync } from 'node:fs';
import { loadBundle } from '../../../scripts/bundle-code.mjs';

// As in the package.
const { commands } = await loadBundle().backup();
const [options, ...passed] = process.argv.slice(2);

function reach(line) {
  // Without the figures of a progress.
  const step = line.replaceAll(/\d+/g, '');
  if (passed.includes(step)) return;
  writeSync(1, step);
  process.kill(process.pid, 'SIGKILL');
}

await commands.migrate({
  ...JSON.parse(options),
  signal: new AbortController().signal,
  log: { log: reach, warn() {}, error() {} },
  onProgress: ({ step }) => reach(step),
});
