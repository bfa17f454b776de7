import type { ResponseOf } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import { Failure } from './failure.js';
import type { Session } from './session.js';

type Operation = ResponseOf<'GET', '/v1/operations/{id}'>;

const POLL_MS = 200;

/**
 * Waits until an operation is done, and prints it.
 * @throws Failure if a part of it failed
 */
export async function finish(
  session: Session,
  started: Operation,
  describe: (done: Operation) => string,
): Promise<void> {
  let now = started;
  session.progress(
    () => `${now.delivered + now.failed} of ${now.total} done. Ctrl-C stops only the waiting.`,
  );
  while (now.status !== 'done') {
    await sleep(POLL_MS, undefined, { signal: session.signal });
    now = await session.request('GET', '/v1/operations/{id}', { params: { id: now.id } });
  }
  await session.show({ ...started, ...now }, describe(now));
  if (now.failed > 0) throw new Failure('failed', `${now.failed} of ${now.total} failed.`);
}
