import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { parseDefinitions } from '../apply/definitions-file.js';
import { applyFile } from '../commands/apply.js';
import type { Session } from '../session.js';
import { envFile, textIn } from './environment.js';

const FILES = ['millrace.yaml', 'millrace.yml'];
/** A file must stay the same for this long, because an editor may still be writing it. */
const SETTLE_MS = 200;

const versionOfFiles = (): string =>
  [...FILES, '.env'].map((file) => statSync(file, { throwIfNoEntry: false })?.ctimeMs).join();

/**
 * Returns a function that applies millrace.yaml or millrace.yml if it or `.env` has changed.
 * It polls, because a watcher loses a file that an editor replaces. It deletes nothing.
 */
export function followDefinitions(session: Session): () => Promise<void> {
  const { env } = session.host;
  let tried: string | undefined;
  return async () => {
    const version = versionOfFiles();
    if (version === tried) return;
    await sleep(SETTLE_MS);
    if (version !== versionOfFiles()) return;
    tried = version;
    const [name, ignored] = FILES.filter((each) => textIn(each) !== undefined);
    if (name === undefined) return;
    if (ignored) session.note(`warning: ${ignored} is ignored, because ${name} exists. Keep one.`);
    session.note(`Applying ${name}`);
    const file = await parseDefinitions(name, textIn(name) ?? '', {
      ...envFile(env),
      ...env,
    });
    await applyFile(session, file, { keepRetention: true });
  };
}
