import { lstat, readFile, readlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { ignoreMissing } from './ignore-missing.js';

/** How long to wait for a killed broker to end. */
const ENDING_MS = 1_000;
const POLL_MS = 20;
/** How often the holder touches its lock. */
export const TOUCH_MS = 1_000;
/** How long to wait for a holder that cannot be checked. It may be busy. */
const UNTOUCHED_MS = 6_000;

/** The process that holds a lock. */
export interface LockHolder {
  readonly pid: number;
  /** When that process started, if the system reports it, because pids are reused. */
  readonly startedAt: string | null;
  /**
   * Where the pid is valid: the boot and pid namespace, or the host name. Undefined on a full disk,
   * null in old locks.
   */
  readonly home?: string | null;
  /** Unique for each lock. */
  readonly id?: string;
}

/** Describes this process for its lock. */
export async function describeThisProcess(): Promise<LockHolder> {
  const { pid } = process;
  return { pid, startedAt: await startOf(pid), home: await ownHome() };
}

/** Parses a lock: JSON, or `pid startedAt` from a full disk. Undefined if it names no process. */
export function parseHolder(content: string): LockHolder | undefined {
  const [, pid, startedAt] = /^(\d+) (.*)$/.exec(content) ?? [];
  if (pid !== undefined) return { pid: Number(pid), startedAt: startedAt || null };
  try {
    const holder = JSON.parse(content) as LockHolder | null;
    return holder !== null && Number.isInteger(holder.pid) && holder.pid > 0 ? holder : undefined;
  } catch {
    return undefined;
  }
}

/** Whether the lock belongs to another container, machine or boot, where its pid means nothing. */
export async function isRemote({ home }: LockHolder): Promise<boolean> {
  return home !== undefined && home !== (await ownHome());
}

/**
 * Whether the holder of a lock has ended. Waits a moment for it. If its pid proves nothing, the
 * holder counts as running while it touches the lock.
 */
export async function hasEnded(holder: LockHolder, file: string): Promise<boolean> {
  if (await isRemote(holder)) return await staysUntouched(file);
  const deadline = performance.now() + ENDING_MS;
  while (await isAlive(holder)) {
    if (performance.now() > deadline)
      return isPidReliable(holder) ? false : await staysUntouched(file);
    await pause(POLL_MS);
  }
  return true;
}

/** False if another program or thread may have the pid by now. */
const isPidReliable = ({ pid, startedAt }: LockHolder): boolean =>
  startedAt !== null && pid !== process.pid;

async function staysUntouched(file: string): Promise<boolean> {
  const before = await timeOf(file);
  const deadline = performance.now() + UNTOUCHED_MS;
  for (;;) {
    // Check once more after the deadline: this process may have been paused.
    const isLast = performance.now() > deadline;
    const now = await timeOf(file);
    if (now !== before) return now === undefined;
    if (isLast) return true;
    await pause(POLL_MS);
  }
}

/** Undefined if the lock no longer exists. */
async function timeOf(file: string): Promise<number | undefined> {
  return (await lstat(file).catch(ignoreMissing))?.mtimeMs;
}

async function isAlive({ pid, startedAt }: LockHolder): Promise<boolean> {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  const stat = await statOf(pid);
  if (stat !== undefined && ENDED_STATES.includes(stat.state)) return false;
  return startedAt === null || startedAt === (await startOf(pid));
}

/** Ended, but not collected by the parent: without an init, a zombie keeps its pid forever. */
const ENDED_STATES: readonly string[] = ['Z', 'X'];

/** Start of a process in clock ticks since boot, with the boot id; null off Linux. */
async function startOf(pid: number): Promise<string | null> {
  const stat = await statOf(pid);
  return stat === undefined ? null : `${await bootId()}:${stat.startTicks}`;
}

async function ownHome(): Promise<string> {
  if ((await statOf(process.pid)) === undefined) return hostname();
  // A kernel without namespaces has only one.
  const namespace = await readlink('/proc/self/ns/pid').catch(() => '');
  return `${await bootId()}:${namespace}`;
}

async function bootId(): Promise<string> {
  // A sandbox may hide it.
  const id = await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '');
  return id.trim();
}

/** Linux's data about a process; undefined if it has ended, and on other systems (proc(5)). */
async function statOf(
  pid: number,
): Promise<{ readonly state: string; readonly startTicks: string } | undefined> {
  try {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
    const fieldsAfterName = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state: fieldsAfterName[0] ?? '', startTicks: fieldsAfterName[19] ?? '' };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // ESRCH: it ended between opening and reading.
    if (code !== 'ENOENT' && code !== 'ESRCH') throw error;
    return undefined;
  }
}
