import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { MillraceProcess } from '../../crash/millrace-process.js';
import type { Address } from './site.js';

/** Starts Millrace on a data directory, and stops it gracefully after `use`. */
export async function whileRunning<T>(
  dataDir: string,
  use: (address: Address) => Promise<T>,
  env: Readonly<Record<string, string>> = {},
): Promise<T> {
  const filesDir = join(dataDir, 'files');
  const millrace = await MillraceProcess.start(dataDir, {
    MILLRACE_FILES_DIR: filesDir,
    MILLRACE_KAFKA_LOGIN: 'false',
    MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
    ...env,
  });
  const key = (await readFile(join(dataDir, 'admin.key'), 'utf8')).trim();
  const kafka = env['KAFKA_BROKERS'] ?? /^ +Kafka +(\S+)/m.exec(millrace.text)![1]!;
  const result = await use({ url: millrace.url, key, kafka, filesDir }).catch(
    async (cause: unknown) => {
      await millrace.end();
      throw new Error(`Millrace has printed:\n${millrace.text}`, { cause });
    },
  );
  expect(await millrace.end()).toBe(0);
  return result;
}
