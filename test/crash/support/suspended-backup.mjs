/** `FILE DATA_DIR`: a backup that suspends itself while it holds something in both servers. */
import { writeSync } from 'node:fs';
import { commands } from '../../../dist/platform/backup/commands.js';

const [file, dataDir] = process.argv.slice(2);
await commands.backUp({
  file,
  dataDir,
  signal: new AbortController().signal,
  onProgress: ({ step }) => {
    if (step !== "Copying Postgres's log") return;
    writeSync(1, 'suspended\n');
    process.kill(process.pid, 'SIGSTOP');
  },
});
