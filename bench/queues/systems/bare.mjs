import { join } from 'node:path';
import { buildPackages } from '../../../scripts/ready-to-run.mjs';
import { freePort } from '../../support/free-port.mjs';
import { startServer } from '../servers.mjs';
import { millrace } from './millrace.mjs';

/** Millrace's own senders and receivers, against a server that does nothing but sync. */
export const bare = {
  async start() {
    await buildPackages();
    const port = await freePort();
    const args = [join(import.meta.dirname, '../bare-server.mjs'), port];
    const { pid, stop } = await startServer(process.execPath, args, { ready: /listening/ });
    return {
      title: 'a server that only syncs',
      target: { origin: `http://127.0.0.1:${port}`, authorization: 'Bearer none', apiKey: 'none' },
      processes: { server: pid },
      stop,
    };
  },
  open: millrace.open,
};
