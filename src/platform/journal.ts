import { fstatSync } from 'node:fs';
import type { Environment } from '#lib/config/variables.js';

/**
 * Whether a file descriptor leads to systemd's journal, as systemd.exec(5) says to find out. The
 * variable alone is no proof: a process inherits it, also if its output goes elsewhere.
 */
export function isJournal(descriptor: number, env: Environment): boolean {
  const stream = env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  return stream === `${dev}:${ino}`;
}
