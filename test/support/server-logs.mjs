/** The logs of the servers that the present test file has started. A failed test prints their ends. */
import { existsSync, readFileSync } from 'node:fs';

const LAST_SERVERS = 16;
const LAST_LINES = 60;
const KEPT_CHARACTERS = 50_000;

/** With this variable, the logs also appear while they are written. */
const level = process.env.MILLRACE_TEST_LOG_LEVEL;
/** The level for `MILLRACE_LOG_LEVEL`. */
export const LOG_LEVEL = level ?? 'info';

/** Functions that return a log's text, by its name. */
const logs = new Map();

/** Starts a log. @returns the stream that takes its text */
export function serverLog(name) {
  let text = '';
  logs.set(`${name} (${logs.size + 1})`, () => text);
  return {
    write(more) {
      text = `${text}${more}`.slice(-KEPT_CHARACTERS);
      if (level) process.stdout.write(more);
    },
  };
}

/** Keeps what a child process writes to its pipes. */
export function logOutputOf(name, child) {
  const log = serverLog(name);
  for (const output of [child.stdout, child.stderr]) output?.on('data', log.write);
}

/** Adds a log that a server writes to a file. */
export function addLogFile(path) {
  logs.set(path, () => (existsSync(path) ? readFileSync(path, 'utf8') : ''));
}

/** The last lines of the newest logs, each under its name. */
export const endsOfLogs = () =>
  [...logs]
    .slice(-LAST_SERVERS)
    .map(([name, read]) => [name, read().trimEnd()])
    .filter(([, text]) => text !== '')
    .flatMap(([name, text]) => [`The log of ${name}:`, ...text.split('\n').slice(-LAST_LINES)])
    .join('\n');

export const forgetLogs = () => logs.clear();
