/** The stages of a rotation of the encryption key (ADR 173). Keys are fingerprints here. */
import { queueLimits } from '#model/subscriptions/queue-settings.js';

/** In their order. docs/operations/encryption-key.md explains each. */
export const rotationStages = [
  'idle',
  'distributing',
  'accepted',
  'switching',
  'reencrypting',
  'waiting',
  'retired',
] as const;
export type RotationStage = (typeof rotationStages)[number];

/** The longest lease. Sessions, read tokens, confirmations and requests end much sooner. */
const SIGNATURES_LAST_MS = queueLimits.leaseSeconds.maximum * 1_000;

/** A running process. It writes with the first of its keys. */
export interface KeyedProcess {
  readonly host: string;
  readonly pid: number;
  readonly modules: readonly string[];
  readonly keys: readonly string[];
}

/** What a module has stored with former keys. Null: no process runs the module. */
export interface ModuleProgress {
  readonly module: string;
  readonly remaining: number | null;
  readonly unreadable: number | null;
}

/** All that is known about the installation's keys at one time. */
export interface Rotation {
  /** The key that this process writes with. */
  readonly key: string;
  /** Other keys that stored data or a process may use. */
  readonly former: readonly string[];
  readonly retired: readonly string[];
  readonly processes: readonly KeyedProcess[];
  /** Since when all processes are known to write with `key`. */
  readonly soleSince: Date | null;
  /** Empty: the modules were not asked. */
  readonly modules: readonly ModuleProgress[];
}

/** A stage, and what the operator does next. */
export interface Verdict {
  readonly stage: RotationStage;
  readonly message: string;
}

const COMMAND = '"millrace encryption reencrypt"';
const PLACE = 'MILLRACE_ENCRYPTION_KEY or encryption.key';
const nameOf = ({ host, pid }: KeyedProcess): string => `${pid} on ${host}`;

/** When the receipts, tokens and sessions of the former keys have ended; null: not known yet. */
export const signaturesEndOf = ({ former, soleSince }: Rotation): Date | null =>
  former.length === 0 || soleSince === null
    ? null
    : new Date(soleSince.getTime() + SIGNATURES_LAST_MS);

function withoutFormerKeys({ key, retired, processes }: Rotation): Verdict {
  const spare = processes.flatMap(({ keys }) => keys).filter((each) => each !== key);
  const coming = spare.find((each) => !retired.includes(each));
  if (spare.length === 0)
    return { stage: 'idle', message: `All processes have only the key ${key}.` };
  if (coming === undefined) {
    const message = `The old key may go: keep only the first key in ${PLACE}, and restart each process.`;
    return { stage: 'retired', message };
  }
  const lacking = processes.find(({ keys }) => !keys.includes(coming));
  if (lacking === undefined) {
    const message = `All processes accept the key ${coming}: put it first in ${PLACE}, and restart each process.`;
    return { stage: 'accepted', message };
  }
  const message = `The process ${nameOf(lacking)} lacks the key ${coming}: restart it with that key in second place.`;
  return { stage: 'distributing', message };
}

function withFormerKeys(rotation: Rotation): Verdict {
  const { key, modules } = rotation;
  const absent = modules.find(({ remaining }) => remaining === null);
  const remaining = modules.reduce((sum, each) => sum + (each.remaining ?? 0), 0);
  const end = signaturesEndOf(rotation);
  if (absent !== undefined) {
    const message = `No process runs the module ${absent.module}, whose data may need the old key: start it, and run ${COMMAND}.`;
    return { stage: 'reencrypting', message };
  }
  if (remaining > 0 || end === null) {
    const message = `All processes write with the key ${key}, but the old key must stay: run ${COMMAND}.`;
    return { stage: 'reencrypting', message };
  }
  const message = `All stored data has the key ${key}. The old key must stay for receipts, read tokens and sessions: run ${COMMAND} again after ${end.toISOString()}, or end them with --now.`;
  return { stage: 'waiting', message };
}

/** Says where a rotation stands. */
export function verdictOf(rotation: Rotation): Verdict {
  const other = rotation.processes.find(({ keys }) => keys[0] !== rotation.key);
  if (other !== undefined) {
    const message = `The process ${nameOf(other)} writes with the key ${other.keys[0]}, and others with ${rotation.key}: restart each process with the new key first.`;
    return { stage: 'switching', message };
  }
  return rotation.former.length === 0 ? withoutFormerKeys(rotation) : withFormerKeys(rotation);
}

/** @param endsSignatures whether the operator gives up the receipts, tokens and sessions */
export const mayRetire = (rotation: Rotation, now: Date, endsSignatures: boolean): boolean =>
  verdictOf(rotation).stage === 'waiting' && (endsSignatures || now >= signaturesEndOf(rotation)!);
