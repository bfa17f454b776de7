import { Readable, Writable } from 'node:stream';

import type { Host } from '../../packages/cli/src/host.js';
import { run } from '../../packages/cli/src/run.js';

/** Runs `millrace` in this process. `seen` grows while it runs. */
export function startCommand(line: string | readonly string[], host: Partial<Host> = {}) {
  const seen = { stdout: '', stderr: '' };
  const into = (name: keyof typeof seen) =>
    new Writable({
      write(chunk, _, done) {
        seen[name] += String(chunk);
        done();
      },
    });
  const interrupt = new AbortController();
  const streams = { stdin: Readable.from([]), stdout: into('stdout'), stderr: into('stderr') };
  const args = typeof line === 'string' ? line.split(' ') : line;
  const serve = () => Promise.reject(new Error('A test must not start the server in its process.'));
  const backups = async () => (await import('#platform/backup/commands.js')).commands;
  const { signal } = interrupt;
  const code = run(args, { ...streams, env: {}, fetch, signal, serve, backups, ...host });
  const ended = code.then((value) => ({ code: value, ...seen }));
  return { seen, ended, interrupt: () => interrupt.abort() };
}

/** Parses lines of JSON. */
export const jsonLines = (text: string) =>
  text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
