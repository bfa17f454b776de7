import type { ChildProcess } from 'node:child_process';
import { StartRefused } from '#lib/config/start-refused.js';
import { ended, type PlatformLog } from './supervised-process.js';

const WARN_EVERY_MS = 30_000;

/** How a forked program reports that it is ready. */
export interface Announcement<T> {
  /** The subject of error messages: `The broker`. */
  readonly name: string;
  /** Parses an IPC message; undefined for other messages. */
  read(message: unknown): T | undefined;
  /** The last output of a program that ended, for the error message. */
  lastOutput(): Promise<string>;
}

/**
 * Waits until a forked program reports that it is ready. It warns instead of giving up, because the
 * time grows with the data, and the next start would need as long.
 * @throws StartRefused if the program ends
 */
export function readyMessage<T>(
  child: ChildProcess,
  announcement: Announcement<T>,
  log: PlatformLog,
): Promise<T> {
  const { name } = announcement;
  const said = new Promise<T>((resolve, reject) => {
    child.on('message', (message) => {
      const content = announcement.read(message);
      if (content !== undefined) resolve(content);
    });
    // `on`, not `once`: an error without a listener would end this process.
    child.on('error', reject);
    void ended(child)
      .then(() => announcement.lastOutput())
      .then((words) => reject(new StartRefused(`${name} did not start. ${words}`)));
  });
  const timer = setInterval(() => log.warn(`${name} is still starting.`), WARN_EVERY_MS);
  return said.finally(() => clearInterval(timer));
}
