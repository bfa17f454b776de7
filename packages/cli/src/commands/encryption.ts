import type { ResponseOf } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Session } from '../session.js';
import { printable, table } from '../text.js';

type Encryption = ResponseOf<'GET', '/v1/encryption'>;

const PAUSE_MS = 500;
/** A request waits for killed processes, and then for the modules. */
const timeoutMs = 60_000;

/** Adds `millrace encryption`. */
export function addEncryption(program: Command, session: () => Session): void {
  const encryption = program
    .command('encryption')
    .summary('rotate the encryption key')
    .description(
      'Restart each process with the keys OLD,NEW, then with NEW,OLD. Then reencrypt, until the old key may go. These commands need the scope admin.',
    )
    .examples('encryption status', 'encryption reencrypt');
  encryption
    .command('status', { isDefault: true })
    .description("show each process's keys, and what to do next")
    .action(() => status(session()));
  encryption
    .command('reencrypt')
    .description('encrypt all stored data with the new key, and say when the old one may go')
    .option('--now', 'do not wait 12 hours for the receipts, tokens and sessions of the old key')
    .action(({ now = false }) => reencrypt(session(), now));
}

function describe({ stage, message, processes, modules }: Encryption): string {
  const rows = processes.map(({ host, pid, keys: [writesWith, ...others] }) => ({
    host,
    pid,
    writesWith,
    accepts: others.join(',') || null,
  }));
  const tables = [rows, modules].filter(({ length }) => length > 0).map(table);
  return [...tables, `${stage}: ${printable(message)}`].join('\n\n');
}

async function status(session: Session): Promise<void> {
  const state = await session.request('GET', '/v1/encryption', { timeoutMs });
  await session.show(state, describe(state));
}

async function reencrypt(session: Session, now: boolean): Promise<void> {
  for (;;) {
    const options = { body: { now }, timeoutMs };
    const state = await session.request('POST', '/v1/encryption/reencrypt', options);
    const { stage, message, modules } = state;
    if (stage === 'switching' || modules.some(({ remaining }) => remaining === null))
      throw new Failure('failed', printable(message));
    if (stage !== 'reencrypting') return session.show(state, describe(state));
    const left = modules.reduce((sum, { remaining }) => sum + (remaining ?? 0), 0);
    session.note(`${left} items remain. After Ctrl-C, the same command continues.`);
    await sleep(PAUSE_MS, undefined, { signal: session.signal });
  }
}
