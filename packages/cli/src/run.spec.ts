import { jest } from '@jest/globals';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { parseKeepingDigits } from '../../../src/lib/json/long-numbers.js';

import { jsonLines, startCommand } from '../../../test/support/command-line.js';
import { eventually } from '../../../test/support/eventually.js';
import type { Host } from './host.js';

const folder = mkdtempSync(join(tmpdir(), 'millrace-cli-'));
afterAll(() => rmSync(folder, { recursive: true }));

const millrace = (line: string, host?: Partial<Host>) => startCommand(line, host).ended;
const control = (name: string, more: object) =>
  `${JSON.stringify({ cursor: 'c', control: name, ...more })}\n`;
const event = (offset: number) => `{"cursor":"after-${offset}","offset":${offset}}\n`;
const range = control('range', { partitions: [{ partition: 0, fromOffset: 0, toOffset: 2 }] });
const end = (reason: string) => control('end', { reason });

/** A server that gives these responses, and then goes away. */
function serving(...bodies: string[]) {
  const asked: Headers[] = [];
  const fetch: Host['fetch'] = async (_, { headers }) => {
    asked.push(new Headers(headers));
    if (bodies.length === 0) throw new Error('refused');
    return new Response(bodies.shift(), { headers: { 'content-type': 'application/x-ndjson' } });
  };
  return { fetch, asked };
}

describe('millrace jobs list', () => {
  it('passes empty pages, and stops at its limit', async () => {
    const pages = [[], [{ id: 'job-1', key: null }], [{ id: 'job-2', key: null, result: 77 }]];
    const urls: string[] = [];
    const { stdout, stderr } = await millrace('jobs list q --state completed --limit 2', {
      fetch: async (url) =>
        Response.json({ data: pages.shift(), nextCursor: `c${urls.push(url)}` }),
    });
    expect(stdout).toMatch(/job-1.*\njob-2.*77/);
    expect(stderr).toContain('--limit');
    expect(Object.fromEntries(new URL(urls[2]!).searchParams)).toEqual({
      state: 'completed',
      cursor: 'c2',
      limit: '1',
    });
  });
});

describe('millrace find', () => {
  it.each([
    ['', 'exact=order-7'],
    [' --contains', 'q=order-7'],
  ])('passes empty pages, and names unread topics:%s', async (option, query) => {
    const pages = [
      { data: [], nextCursor: 'c', searched: { skippedTopics: ['refunds'] } },
      {
        data: [{ eventId: 'paid-7', key: null }],
        nextCursor: null,
        searched: { skippedTopics: [] },
      },
    ];
    const urls: string[] = [];
    const { stdout, stderr } = await millrace(`find order-7${option}`, {
      fetch: async (url) => Response.json(pages[urls.push(url) - 1]),
    });
    expect(urls[1]).toContain(`${query}&cursor=c`);
    expect(stdout).toContain('paid-7');
    expect(stderr).toContain('refunds');
  });

  it('does not claim that there is none if a topic is unread', async () => {
    const page = { data: [], nextCursor: null, searched: { skippedTopics: ['refunds'] } };
    const result = await millrace('find order-7', { fetch: async () => Response.json(page) });
    expect(result).toMatchObject({ stdout: '', stderr: expect.stringContaining('Try again') });
  });
});

describe('millrace jobs show', () => {
  const error = { message: 'It is bad.' };
  const show = (attempts: Response) => {
    const responses = [Response.json({ state: 'retrying', error }), attempts];
    return millrace('jobs show q 7', { fetch: async () => responses.shift()! });
  };

  it('adds the stack of the last failure', async () => {
    const { stdout } = await show(
      Response.json({ data: [{ error, debug: { stack: 'at a.js' } }] }),
    );
    expect(stdout).toContain('at a.js');
  });

  it('shows the state to a key that may not read attempts', async () => {
    const { stdout } = await show(Response.json({ code: 'AUTH.SCOPE_MISSING' }, { status: 403 }));
    expect(stdout).toContain('It is bad.');
  });
});

describe('millrace groups show', () => {
  const failing = { state: 'failing', message: 'The database is down.' };

  it.each([
    ['healthy', failing, /state +failing\nmessage +The database is down/],
    ['healthy', { state: null, message: null }, /state +unknown/],
    ['healthy', null, /state +healthy\nmessage +Its own/],
    ['no-members', failing, /state +no-members\nmessage +Its own/],
  ])('sums up a group that is %s and the queue %j', async (state, queue, summary) => {
    const group = { state, message: 'Its own.', queue, topics: [], omissions: [], kafka: null };
    const { stdout } = await millrace('groups show g', { fetch: async () => Response.json(group) });
    expect(stdout).toMatch(summary);
  });
});

describe('millrace subscriptions', () => {
  it('names its commands when it gets an unknown one', async () => {
    const { stderr } = await millrace('subscriptions get billing');
    expect(stderr).toMatch(/unknown command 'get'.* show,/);
  });

  it("does not show a queue's default circuit breaker as null", async () => {
    const queue = { health: {}, queue: { breakerThreshold: null } };
    const responses = [Response.json(queue), Response.json({})];
    const shown = await millrace('subscriptions show q', { fetch: async () => responses.shift()! });
    expect(shown.stdout).toContain('"breakerThreshold":"default"');
  });

  it("reads a webhook's credentials from variables and files", async () => {
    const file = join(folder, 'client.pem');
    writeFileSync(file, 'pem');
    const bodies: unknown[] = [];
    const fetch: Host['fetch'] = async (_, { body }) => {
      if (body) bodies.push(JSON.parse(body as string));
      return Response.json({ id: 's' });
    };
    const options = `--client-secret-env S --cert-file - --key-file ${file} --settings {"oauth2":{"scope":"a"}}`;
    await millrace(
      `subscriptions create s --topic t --kind webhook --endpoint https://a.example ${options}`,
      { fetch, env: { S: 'hush' }, stdin: Readable.from(['piped']) },
    );
    expect(bodies).toMatchObject([
      {
        webhook: {
          oauth2: { scope: 'a', clientSecret: 'hush' },
          clientCertificate: { certificate: 'piped', key: 'pem' },
        },
      },
    ]);
  });

  it.each([
    ['--type a --type b', { exact: { type: ['a', 'b'] } }],
    [
      '--filter {"data":{"exact":{"n":[1.50,9007199254740993,0.10000000000000000001,"1e400"]}}}',
      {
        data: {
          exact: {
            n: [1.5, { text: '9007199254740993' }, { text: '0.10000000000000000001' }, '1e400'],
          },
        },
      },
    ],
  ])('sends the filter of %s', async (options, filter) => {
    const bodies: unknown[] = [];
    const fetch: Host['fetch'] = async (_, { body }) => {
      if (body) bodies.push(parseKeepingDigits(body as string));
      return Response.json({ id: 's' });
    };
    await millrace(`subscriptions create s --topic t --kind stream ${options}`, { fetch });
    expect(bodies).toMatchObject([{ filter }]);
  });

  it('shows a recent loss, also of a healthy subscription', async () => {
    const lostAt = (id: string, at: Date) => ({
      id,
      health: { state: 'healthy', lastGap: { at, events: 30 } },
    });
    const data = [lostAt('recent', new Date()), lostAt('old', new Date(0))];
    const { stdout } = await millrace('subscriptions', {
      fetch: async () => Response.json({ data, nextCursor: null }),
    });
    expect(stdout).toMatch(/LOST.*\nrecent .*healthy .*up to 30 at 2.*\nold [ -]*healthy[ -]*\n$/);
  });
});

describe('millrace publish', () => {
  it('loses its patience if Millrace defers every line', async () => {
    const item = { error: { status: 429, code: 'INGEST.TOO_MANY_CLAIMS', detail: 'Too many.' } };
    const fetch = async () => Response.json({ events: [item, item] }, { status: 202 });
    const stdin = Readable.from([Buffer.from('1\n2\n')]);
    const { stderr } = await millrace('publish t --patience 1', { fetch, stdin });
    expect(stderr).toContain('not available for 1 s. Too many.');
  });
});

describe('millrace publish --wait', () => {
  it.each([
    [
      '--wait-for mail',
      403,
      { code: 'AUTH.SCOPE_MISSING', detail: 'It needs manage.' },
      'needs manage',
    ],
    ['--wait-for mail', 200, { topic: 'other' }, 'mail does not read the topic t'],
  ])('publishes nothing if %s cannot work', async (option, status, body, reason) => {
    const methods: unknown[] = [];
    const fetch: Host['fetch'] = async (_, { method }) => {
      methods.push(method);
      return Response.json(body, { status });
    };
    expect((await millrace(`publish t {} ${option}`, { fetch })).stderr).toContain(reason);
    expect(methods).not.toContain('POST');
  });

  it('says why --wait takes long', async () => {
    const subscription = { id: 'mail', kind: 'queue', status: 'active' };
    const stored = { id: 'a', topic: 't', partition: 0, offset: 0 };
    const told = Promise.withResolvers<string>();
    const stderr = new Writable({ write: (text) => told.resolve(String(text)) });
    const fetch: Host['fetch'] = async (url, init) => {
      expect(url).not.toContain('/subscriptions');
      if (!url.includes('/waits')) return Response.json({ ...stored, events: [stored] });
      const { waits, waitSeconds } = JSON.parse(init!.body as string);
      const delivery = (state: object) =>
        Response.json({
          data: [{ ...waits[0], ...state, outcomes: [{ subscription, ...state }] }],
        });
      if (waitSeconds === 0) return delivery({ state: 'retrying', error: { message: 'down' } });
      await told.promise;
      return delivery({ state: 'completed', finished: true });
    };
    const { stdout } = await millrace('publish t {} --wait', { fetch, stderr });
    expect(await told.promise).toBe('Waiting for mail (queue): retrying "down"\n');
    expect(stdout).toContain('mail (queue): completed');
  });
});

describe('millrace export', () => {
  it('resumes after the last whole line', async () => {
    const server = serving(range + event(0) + event(1).slice(0, -3), event(1) + end('complete'));
    expect(await millrace('export t', server)).toMatchObject({
      code: 0,
      stdout: '{"offset":0}\n{"offset":1}\n',
    });
    expect(server.asked[1]!.get('last-event-id')).toBe('after-0');
  });

  it.each([1, 7, 50, 1000])('passes events on unchanged from chunks of %d bytes', async (size) => {
    const members = ['"offset":0,"data":"ä€😀"', '"controller":{"cursor":"x","control":"end"}'];
    const [first, second] = members.map((text) => `{"cursor":"c",${text}}\n`) as [string, string];
    const heartbeat = control('heartbeat', {});
    const bytes = Buffer.from(range + first + second + heartbeat + first + end('complete'));
    const body = new ReadableStream({
      start(stream) {
        for (let at = 0; at < bytes.length; at += size)
          stream.enqueue(bytes.subarray(at, at + size));
      },
    });
    const headers = { 'content-type': 'application/x-ndjson' };
    const fetch = async () => new Response(body, { headers });
    expect(await millrace('export t', { fetch })).toMatchObject({
      code: 0,
      stdout: [...members, members[0]].map((text) => `{${text}}\n`).join(''),
      stderr: expect.stringContaining('Exported 3 events'),
    });
  });

  it.each([
    ['the topic is deleted', end('deleted'), 1],
    ['Millrace stays away', '', 3],
    ['the key is revoked', end('revoked'), 4],
  ])('fails and leaves no whole file if %s', async (_, last, code) => {
    const file = join(folder, `${code}.ndjson`);
    expect(
      await millrace(`export t -o ${file} --patience 1`, serving(range + event(0) + last)),
    ).toMatchObject({ code });
    expect(existsSync(file)).toBe(false);
  });

  it('writes the rest after a gap, and exits with 5', async () => {
    const file = join(folder, 'gap.ndjson');
    const gap = { partition: 0, fromOffset: 0, toOffset: 1, reason: 'expired' };
    const server = serving(range + control('gap', gap) + event(1) + end('complete'));
    const { code, stdout } = await millrace(`export t -o ${file} --json`, server);
    expect([code, JSON.parse(stdout)]).toEqual([5, { events: 1, gaps: [gap], next: 'offset:0:2' }]);
    expect(readFileSync(file, 'utf8')).toBe('{"offset":1}\n');
  });

  it('refuses a pattern as a type', async () => {
    expect(await millrace('export t --type order.*', serving())).toMatchObject({ code: 2 });
  });

  it('takes the file - for standard output', async () => {
    const ended = await millrace('export t -o -', serving(range + event(0) + end('complete')));
    expect(ended).toMatchObject({ code: 0, stdout: '{"offset":0}\n' });
  });

  it('ends quietly when the reader of its output has gone', async () => {
    const closed = Object.assign(new Error('closed'), { code: 'EPIPE' });
    const stdout = new Writable({ write: (_chunk, _encoding, done) => done(closed) });
    const ended = await millrace('export t', { ...serving(range + event(0)), stdout });
    expect(ended).toMatchObject({ code: 141, stderr: expect.not.stringContaining('error') });
  });

  it('can be interrupted while its output is blocked', async () => {
    const stdout = new Writable({ write: () => {} });
    const command = startCommand('export t', { ...serving(range + event(0)), stdout });
    await eventually(
      async () => stdout.writableLength,
      (length) => length > 0,
    );
    command.interrupt();
    expect((await command.ended).code).toBe(130);
  });
});

describe('millrace serve', () => {
  it('passes on the options that were given as variables, and no defaults', async () => {
    const served: object[] = [];
    const serve: Host['serve'] = async (variables) => void served.push(variables);
    await millrace('serve', { serve });
    await millrace('serve --port 0 --kafka-brokers a:1,b:2', { serve });
    expect(served).toEqual([{}, { MILLRACE_HTTP_PORT: '0', KAFKA_BROKERS: 'a:1,b:2' }]);
  });
});

describe('millrace', () => {
  it.each([
    ['http://localhost:1', 'Bearer mr_admin'],
    ['http://127.0.0.1:1/path', 'Bearer mr_admin'],
    ['http://[::1]:1', 'Bearer mr_admin'],
    ['https://example.com/localhost', null],
    ['http://127.0.0.1.example.com', null],
    ['http://localhost.example.com', null],
  ])("sends the admin key's file only to this machine: %s", async (url, sent) => {
    writeFileSync(join(folder, 'admin.key'), 'mr_admin\n');
    const server = serving(end('complete'));
    await millrace(`export t --url ${url}`, { ...server, env: { MILLRACE_DATA_DIR: folder } });
    expect(server.asked[0]!.get('authorization')).toBe(sent);
  });

  it('keeps the secret of listen, for its owner only', async () => {
    const print = () => millrace('listen --print-secret', { env: { XDG_CONFIG_HOME: folder } });
    const { stdout } = await print();
    expect(stdout).toMatch(/^whsec_.{44}\n$/);
    expect((await print()).stdout).toBe(stdout);
    expect(statSync(join(folder, 'millrace/listen.secret')).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['tial t', 'Did you mean tail'],
    ['tail t --from yesterday', 'Use earliest'],
    ['serve --data-dir=', 'must not be empty'],
    ['serve --url http://localhost:1', 'serve does not take --url'],
    ['backup file --url http://localhost:1', 'backup does not take --url'],
    ['migrate --dry-run', 'Give --kafka, --database or both'],
    ['publish t {', 'not JSON'],
    ['publish t --id 1', 'names one event'],
    ['publish t --idempotency-key 1', '--idempotency-key names one event'],
    ['publish t 1 --at 2031-03-01 --in 1h', 'cannot be used with'],
    ['scheduled-events move t 1', 'with --at or --in'],
    ['sources set-secrets s', 'with --secret-env or --secret-file'],
    ['sources set-secrets s --secret-env UNSET', 'empty or not exported'],
    ['sources set-secrets s --secret-file -', 'is empty'],
    ['subscriptions create s --topic t --kind webhook', 'needs --endpoint'],
    ['subscriptions create s --topic t --kind stream --ordering key', 'not take --ordering'],
    ['subscriptions create s --topic t --kind queue --key-file k', 'not take --key-file'],
  ])('explains wrong usage: %s', async (line, text) => {
    expect(await millrace(line, serving())).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(text),
    });
  });

  it('publishes --delay as the extension delayseconds', async () => {
    let sent = '';
    const fetch: Host['fetch'] = async (_, { body }) => {
      sent = await new Response(body).text();
      return new Response('', { status: 401 });
    };
    await millrace('publish t 1 --delay 2m', { fetch });
    expect(sent).toContain('"delayseconds":120');
  });

  it('names the id of an event that may be stored', async () => {
    const ended = await millrace('publish t 1 --id seven --patience 1', serving());
    expect(ended).toMatchObject({ code: 3, stderr: expect.stringContaining('with --id seven') });
  });

  it('gives up with the reason that a running Millrace has named', async () => {
    const problem = { code: 'LOG.UNAVAILABLE', detail: 'Kafka did not respond.' };
    const fetch = async () => Response.json(problem, { status: 503 });
    const { code, stderr } = await millrace('cluster --patience 1', { fetch });
    expect(code).toBe(3);
    expect(stderr).toContain('for 1 s. Kafka did not respond.');
  });

  it('gives up on a millrace dev that starts after it and never gets ready', async () => {
    const record = JSON.stringify({ url: 'http://127.0.0.1:8080', pid: process.pid });
    const cwd = jest.spyOn(process, 'cwd').mockReturnValue(join(folder, 'app'));
    const fetch = async () => {
      mkdirSync(join(folder, 'app/.millrace'), { recursive: true });
      writeFileSync(join(folder, 'app/.millrace/dev.json'), record, { mode: 0o600 });
      throw new Error('refused');
    };
    const run = () =>
      millrace('cluster --patience 1', { fetch, env: { MILLRACE_DATA_DIR: join(folder, 'app') } });
    // The second command finds the record at once, so it sends no request.
    const ends = [await run(), await run()];
    cwd.mockRestore();
    for (const ended of ends)
      expect(ended).toMatchObject({ code: 3, stderr: expect.stringContaining('dev is starting') });
  });

  const HEALTHY = {
    ok: true,
    checks: [],
    missing: [],
    isComplete: true,
    longest: { seconds: 1 },
    unbounded: [],
    data: [],
  };

  it.each([
    [true, 1, 'FAILED  permissions: Millrace\'s Kafka user lacks Write on the topic "a".'],
    [false, 0, 'lacks Write on the topic "a", so nobody can publish there.'],
  ])('names a missing permission (required: %s)', async (isRequired, code, line) => {
    const missing = [{ isRequired, detail: 'Write on the topic "a"' }];
    const fetch = async () => Response.json({ ...HEALTHY, missing });
    const stdout = expect.stringContaining(line);
    expect(await millrace('doctor', { fetch })).toMatchObject({ code, stdout });
  });

  it('lists the keys that are limited to subscriptions, but publish everywhere', async () => {
    const key = { scopes: ['publish'], topics: null, subscriptions: ['mail'] };
    const data = [
      { ...key, id: 'stored', publishTopics: null },
      { ...key, id: 'new', publishTopics: ['mail'] },
    ];
    const fetch = async () => Response.json({ ...HEALTHY, data });
    const stdout = expect.stringContaining('other topics too: stored. Replace');
    expect(await millrace('doctor', { fetch })).toMatchObject({ code: 0, stdout });
  });

  it('finds wrong settings of sign-in', async () => {
    const fetch = async () => Response.json({ ...HEALTHY, ok: false, detail: 'Wrong secret.' });
    const stdout = expect.stringContaining('FAILED  sign-in: Wrong secret.');
    expect(await millrace('doctor', { fetch })).toMatchObject({ code: 1, stdout });
  });

  it('finds a part that is not ready, and a wrong clock', async () => {
    const problem = {
      code: 'HEALTH.NOT_READY',
      detail: '',
      checks: [{ name: 'kafka', ok: false }],
    };
    const fetch = async (url: string) =>
      url.endsWith('/readyz')
        ? Response.json(problem, { status: 503 })
        : Response.json(HEALTHY, { headers: { date: new Date(0).toUTCString() } });
    const { code, stdout } = await millrace('doctor --json', { fetch });
    expect(code).toBe(1);
    expect(jsonLines(stdout).filter(({ ok }) => !ok)).toMatchObject([
      { name: 'kafka' },
      { name: 'clock', detail: expect.stringContaining('ahead of') },
    ]);
  });

  it.each(['schema-registry', 'failover'])(
    'fails if a ready process warns in its check %s',
    async (name) => {
      const checks = [{ name, ok: true, detail: 'Warning: It refuses.' }];
      const fetch = async () => Response.json({ ...HEALTHY, checks });
      const { code, stdout } = await millrace('doctor --json', { fetch });
      expect([code, jsonLines(stdout)[1]]).toEqual([1, { name, ok: false, detail: 'It refuses.' }]);
    },
  );

  it('waits for partitions that are not served, and fails if that is not the only fault', async () => {
    const unserved = { name: 'queues.delivery', ok: true, detail: 'Warning: 2 are not served.' };
    const responses = [[unserved], [unserved, { name: 'kafka', ok: false }]];
    const fetch = async () => Response.json({ ...HEALTHY, checks: responses.shift() });
    const { code, stdout } = await millrace('doctor --json', { fetch });
    expect([code, ...jsonLines(stdout).slice(1, 3)]).toEqual([
      1,
      { name: 'queues.delivery', ok: false, detail: '2 are not served.' },
      { name: 'kafka', ok: false },
    ]);
  });

  it('waits for a Millrace that has just started, also longer than for an answer', async () => {
    const checks = [{ name: 'transport.ingest', ok: false }];
    const first = Array.from({ length: 5 }, () =>
      Response.json({ code: 'HEALTH.NOT_READY', detail: '', checks }, { status: 503 }),
    );
    const fetch = async () => first.pop() ?? Response.json(HEALTHY);
    expect(await millrace('doctor --patience 2', { fetch })).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('Waiting for the modules'),
    });
  });

  it.each([
    ['a gateway', /readyz|metrics/, 0],
    ['the process of one module', /topics/, 0],
    ['another program', /./, 1],
  ])('at the address of %s, which lacks %s, ends with %i', async (_, missing, code) => {
    const fetch: Host['fetch'] = async (url) =>
      missing.test(url) ? new Response('', { status: 404 }) : Response.json(HEALTHY);
    expect(await millrace('doctor', { fetch })).toMatchObject({ code });
  });
});
