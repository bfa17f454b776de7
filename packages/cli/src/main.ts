import { ExitCode } from './failure.js';
import { run } from './run.js';

const interrupt = new AbortController();
// `once`: a second Ctrl-C ends the process at once.
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => interrupt.abort());

const { stdin, stdout, stderr, env } = process;
const code = await run(process.argv.slice(2), {
  stdin,
  stdout,
  stderr,
  env,
  fetch,
  signal: interrupt.signal,
});
// A pipe that nobody reads would keep the process alive.
if (code === ExitCode.interrupted) process.exit(code);
process.exitCode = code;
