import { Millrace } from '@millrace/client';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';

import type { Host } from '../../packages/cli/src/host.js';
import { jsonLines, startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { Receiver } from '../support/receiver.js';
import { RealMillrace } from './support/real-millrace.js';

const BIN = join(import.meta.dirname, '../../packages/cli/bin/millrace.mjs');
/** Together they are larger than the buffers of a connection. */
const EVENTS = 2_000;
const PADDING = 'x'.repeat(16_000);

const says = ({ seen }: ReturnType<typeof startCommand>, text: string) =>
  eventually(
    async () => seen.stderr,
    (said) => said.includes(text),
  );

describe('the command line', () => {
  let millrace: RealMillrace;
  /** Each start of Millrace has another port. */
  const routed: Host['fetch'] = (url, init) =>
    fetch(url.replace(new URL(url).origin, millrace.url ?? 'http://127.0.0.1:1'), init);
  const start = (line: string, host: Partial<Host> = {}) => {
    const env = {
      MILLRACE_API_KEY: millrace.adminKey,
      MILLRACE_WEBHOOK_SECRET: `whsec_${'A'.repeat(32)}`,
    };
    return startCommand(`${line} --patience 170`, { ...host, env, fetch: routed });
  };

  beforeAll(async () => {
    millrace = await RealMillrace.create();
    const client = new Millrace({ url: millrace.url, apiKey: millrace.adminKey });
    for (const topic of ['large', 'live']) await start(`topics create ${topic}`).ended;
    await Promise.all(
      Array.from({ length: EVENTS }, (_, id) =>
        client.publish('large', { id: `${id}`, data: PADDING }),
      ),
    );
  });
  afterAll(() => millrace.remove());

  it('exports each event of its range once, although Millrace is killed', async () => {
    let text = '';
    const stdout = new Writable({
      write(chunk, _, done) {
        text += String(chunk);
        done();
      },
    });
    stdout.cork();
    const command = start('export large', { stdout });
    await eventually(async () => stdout.writableLength, Boolean);
    await millrace.kill('everything');
    await millrace.start();
    expect((await start('publish large 1 --id late').ended).code).toBe(0);
    stdout.uncork();
    expect(await command.ended).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('Retrying'),
    });
    const ids = jsonLines(text).map(({ event }) => Number(event.id));
    expect(ids.sort((one, other) => one - other)).toEqual([...Array(EVENTS).keys()]);
  });

  it('listens through a restart, and waits for its receiver', async () => {
    const former = await Receiver.listen();
    const { url } = former;
    const command = start(`listen live --forward ${url}`);
    await says(command, 'Following');
    expect(await millrace.stop()).toBe(0);
    await millrace.start();
    await former.close();
    await start('publish live --key k', { stdin: Readable.from([Buffer.from('1\n2\n')]) }).ended;
    await says(command, 'Waiting for a receiver');
    const receiver = await Receiver.listen(Number(new URL(url).port));
    const requests = await receiver.received(2);
    command.interrupt();
    await receiver.close();
    expect(requests.map(({ body }) => JSON.parse(String(body)).data)).toEqual([1, 2]);
  });

  it.each([
    [130, (child: ChildProcess) => void child.kill('SIGINT')],
    [141, (child: ChildProcess) => void child.stdout!.destroy()],
  ])('ends its process with %i', async (code, disturb) => {
    const env = { ...process.env, MILLRACE_URL: millrace.url, MILLRACE_API_KEY: millrace.adminKey };
    const child = spawn(process.execPath, [BIN, 'export', 'large'], { env });
    const ended = once(child, 'exit');
    await once(child.stdout, 'readable');
    disturb(child);
    expect(await ended).toEqual([code, null]);
  });
});
