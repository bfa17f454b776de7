import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { freePort } from '#platform/free-port.js';
import type { Gateway } from '#platform/gateway/gateway.js';
import type { Upstream } from '#platform/gateway/upstreams.js';
import { ended } from '#platform/supervised-process.js';
import { eventually } from '../../support/eventually.js';

const config = readFileSync(
  join(import.meta.dirname, '../../../deploy/helm/millrace/gateway.conf'),
  'utf8',
);

/** Whether nginx is installed. */
export const hasNginx = spawnSync('nginx', ['-v']).status === 0;

/** The module that deploy/helm/millrace/gateway.conf selects for a request, such as `GET /v1/keys`. */
export function moduleInConfig(request: string): string | undefined {
  for (const [, pattern, module] of config.matchAll(/^ +"~(.+)" +(\S+);$/gm)) {
    const match = new RegExp(pattern!).exec(request);
    if (match) return module === '$1' ? match[1] : module;
  }
  return /^ +default +(\w+);$/m.exec(config)?.[1];
}

/** Runs nginx with deploy/helm/millrace/gateway.conf. Local ports replace the names of containers. */
export async function startNginx(upstreams: readonly Upstream[]): Promise<Gateway> {
  const folder = await mkdtemp(join(tmpdir(), 'millrace-nginx-'));
  // Under root, nginx's workers run as another user.
  await chmod(folder, 0o755);
  const address = `127.0.0.1:${await freePort()}`;
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  await writeFile(
    join(folder, 'nginx.conf'),
    `daemon off; pid nginx.pid; error_log stderr crit; events {}
    http {
      ${temporary.map((name) => `${name}_temp_path temp;`).join(' ')}
      map $module $process { ${upstreams.map(({ module, url }) => `${module} ${url};`).join(' ')} }
      ${config.replace('listen 8080', `listen ${address}`).replace('http://$address', '$process')}
    }`,
  );
  const child = spawn('nginx', ['-p', folder, '-c', 'nginx.conf'], { stdio: 'inherit' });
  const url = `http://${address}`;
  await eventually(
    () =>
      fetch(`${url}/livez`).then(
        ({ ok }) => ok,
        () => false,
      ),
    Boolean,
  );
  return {
    url,
    stop: async () => {
      child.kill();
      await ended(child);
      await rm(folder, { recursive: true });
    },
  };
}
