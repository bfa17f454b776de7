/** Synced writes that do not involve Millrace. If their p99 rises too, the machine has changed. */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';

const RECORD = Buffer.alloc(300);

export async function start({ installation, latencies, sending }) {
  const path = join(installation.servers.dataDir, 'reference');
  sending.every(0.2, async () => {
    const began = Date.now();
    await appendFile(path, RECORD, { flush: true });
    latencies.add('a bare write', began);
  });
}
