import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chown, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { succeeds } from '#lib/async/wait.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { ended } from '../supervised-process.js';
import { cannotRun, type PostgresBinaries } from './postgres-binaries.js';
import { makeOwned, openForChild } from './reachable-directory.js';
import type { SystemUser } from './unprivileged-user.js';

/** The superuser of the embedded cluster. */
export const CLUSTER_USER = 'millrace';

/** Options of a new cluster. */
export interface ClusterPlan {
  readonly binaries: PostgresBinaries;
  readonly user: SystemUser | undefined;
  /** The cluster's data directory. */
  readonly directory: string;
  readonly password: string;
  /** Called when initdb has started. */
  readonly onSpawned: () => void;
}

async function runInitdb(plan: ClusterPlan, draft: string): Promise<void> {
  const { path, handle } = await openForChild(draft);
  try {
    const child = spawn(
      plan.binaries.initdb,
      [
        `--pgdata=${path}/data`,
        `--pwfile=${path}/password`,
        `--username=${CLUSTER_USER}`,
        '--auth=scram-sha-256',
        '--encoding=UTF8',
        '--locale=C',
        '--no-instructions',
      ],
      {
        ...plan.user,
        cwd: '/',
        env: { ...process.env, LC_ALL: 'C' },
        stdio: ['ignore', 'ignore', 'pipe', handle.fd],
      },
    );
    plan.onSpawned();
    // A program that cannot run has no process id. Its error comes as an event.
    if (child.pid === undefined)
      throw cannotRun(plan.binaries.initdb, (await once(child, 'error'))[0]);
    const [errors] = await Promise.all([text(child.stderr!), ended(child)]);
    if (child.exitCode !== 0) throw new StartRefused(`initdb failed: ${errors.trim()}`);
  } finally {
    await handle.close();
  }
}

/**
 * Creates the cluster at the first start. initdb works in a temporary directory, which is renamed
 * at the end, so an interrupted start leaves no incomplete cluster.
 * @throws StartRefused with initdb's error
 */
export async function initialiseCluster(plan: ClusterPlan): Promise<void> {
  if (await succeeds(readFile(join(plan.directory, 'PG_VERSION')))) return;
  const draft = `${plan.directory}.new`;
  await rm(draft, { recursive: true, force: true });
  await makeOwned(draft, plan.user);
  const password = join(draft, 'password');
  await writeFile(password, `${plan.password}\n`, { mode: 0o600 });
  if (plan.user !== undefined) await chown(password, plan.user.uid, plan.user.gid);
  await runInitdb(plan, draft);
  await rename(join(draft, 'data'), plan.directory);
  await rm(draft, { recursive: true });
}
