import type { components } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Session } from '../session.js';
import { table } from '../text.js';

type Deletion = components['schemas']['TenantDeletionView'];

const POLL_MS = 200;

/** Adds the commands of `millrace tenants` that end a tenant. */
export function addTenantDeletion(tenants: Command, session: () => Session): void {
  tenants
    .command('delete <id>')
    .description('delete it with its keys, subscriptions, jobs, schedules and sources, and wait')
    .option('--yes', 'confirm it; nothing can undo it')
    .action((id, { yes }) => remove(session(), id, yes));
  tenants
    .command('deletion <id>')
    .description('show how far each module is with its deletion')
    .action((id) => show(session(), id));
  tenants
    .command('release <id>')
    .description('let the id of a deleted tenant be used again')
    .option('--force', 'although its next owner may then read the old events')
    .action((id, { force }) => release(session(), id, force));
}

const read = (session: Session, id: string): Promise<Deletion> =>
  session.request('GET', '/v1/tenants/{id}/deletion', { params: { id } });

async function remove(session: Session, id: string, isConfirmed?: boolean) {
  if (!isConfirmed)
    throw new Failure(
      'usage',
      `This deletes all that ${id} has but its events. Confirm with --yes.`,
    );
  let now = await session.request('DELETE', '/v1/tenants/{id}', { params: { id } });
  session.progress(() => {
    const running = now.modules.filter(({ status }) => status === 'running');
    const names = running.map(({ module, error }) => (error ? `${module} (${error})` : module));
    return `Waiting for ${names.join(', ')}. Ctrl-C stops only the waiting.`;
  });
  while (now.status !== 'done') {
    await sleep(POLL_MS, undefined, { signal: session.signal });
    now = await read(session, id);
  }
  await session.show(now, `The tenant ${id} is deleted. Its id is refused until you release it.`);
}

async function show(session: Session, id: string) {
  const deletion = await read(session, id);
  await session.show(deletion, table(deletion.modules));
}

async function release(session: Session, id: string, force?: boolean) {
  await session.request('POST', '/v1/tenants/{id}/release', { params: { id }, body: { force } });
  await session.show({ released: id }, `The id ${id} is free.`);
}
