import { jest } from '@jest/globals';
import { Readable, Writable } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';

import { startCommand } from '../../../test/support/command-line.js';
import type { Host } from './host.js';

afterEach(() => jest.restoreAllMocks());

/** Runs a command on a server that takes three seconds of a mocked clock for each response. */
async function notesOf(
  line: string,
  respond: (url: URL) => Response,
  more: Partial<Host>,
  isTTY = true,
) {
  let [now, notes] = [0, ''];
  jest.spyOn(performance, 'now').mockImplementation(() => now);
  const write = (chunk: Buffer, _: unknown, done: () => void) => {
    notes += String(chunk);
    done();
  };
  const fetch = async (url: string) => {
    now += 3_000;
    return respond(new URL(url));
  };
  const stderr = Object.assign(new Writable({ write }), { isTTY });
  await startCommand(line, { fetch, stderr, ...more }).ended;
  return notes;
}

const problem = (code: string) => Response.json({ code, detail: 'No.' }, { status: 404 });
const tenants = (count: number) => {
  const entries = Array.from({ length: count }, (_, at) => [`t${at}`, {}]);
  return Readable.from([JSON.stringify({ tenants: Object.fromEntries(entries) })]);
};

describe('a long command', () => {
  const twoPages = ({ pathname, searchParams }: URL) =>
    pathname.includes('/key-7')
      ? problem('JOBS.NOT_FOUND')
      : Response.json({ data: [], nextCursor: searchParams.has('cursor') ? null : 'c' });

  it.each([
    ['dead-letters list q', 'Found 0 in 2 pages so far…'],
    ['dead-letters show q key-7', 'Found 0 in 2 pages so far…'],
    ['jobs cancel q key-7', 'Searching the queue for the key, page 3…'],
  ])('shows its progress only on a terminal: %s', async (line, note) => {
    expect(await notesOf(line, twoPages, {})).toContain(note);
    expect(await notesOf(line, twoPages, {}, false)).not.toContain('…');
  });

  it('counts the events that it has published', async () => {
    const stored = { id: '1', messageId: 'm', topic: 't', partition: 0, offset: 0 };
    const respond = () => Response.json({ ...stored, events: [stored] }, { status: 202 });
    const stdin = Readable.from(['1\n', '2\n']);
    expect(await notesOf('publish t', respond, { stdin })).toContain('Stored 2 events so far…');
  });

  it('counts the definitions that it has checked, and its changes', async () => {
    let reads = 3;
    const respond = () => (reads-- > 0 ? problem('TENANTS.NOT_FOUND') : Response.json({}));
    const notes = await notesOf('apply -f -', respond, { stdin: tenants(3) });
    expect(notes).toMatch(/Checked \d of 3 definitions…[^]*Making change 3 of 3…/);
  });
});

describe('millrace apply', () => {
  it('reads and tries eight definitions at once, and makes one change at a time', async () => {
    const most = { read: 0, try: 0, change: 0 };
    let open = 0;
    const fetch: Host['fetch'] = async (url, { method }) => {
      const step = method === 'GET' ? 'read' : url.includes('dryRun') ? 'try' : 'change';
      most[step] = Math.max(most[step], (open += 1));
      await turn();
      open -= 1;
      return step === 'read' ? problem('TENANTS.NOT_FOUND') : Response.json({});
    };
    const { stdout } = await startCommand('apply -f -', { fetch, stdin: tenants(20) }).ended;
    expect(most).toEqual({ read: 8, try: 8, change: 1 });
    expect(stdout).toBe(Array.from({ length: 20 }, (_, at) => `+ tenant t${at}\n`).join(''));
  });

  it('starts no further request after an error', async () => {
    const fetch = jest.fn(async () =>
      Response.json({ code: 'AUTH.SCOPE_MISSING' }, { status: 403 }),
    );
    const { stderr } = await startCommand('apply -f -', { fetch, stdin: tenants(20) }).ended;
    expect(stderr).toContain('Nothing was changed.');
    expect(fetch).toHaveBeenCalledTimes(8);
  });
});
