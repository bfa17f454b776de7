import { randomBytes } from 'node:crypto';

import { AddressGuard } from '#lib/net/address-guard.js';
import { ProbedDestination } from '#modules/batches/pipeline/destinations/probed-destination.js';
import { S3Client } from '#modules/batches/pipeline/destinations/s3-client.js';
import { S3Folder } from '#modules/batches/pipeline/destinations/s3-folder.js';
import { eventually } from '../../support/eventually.js';
import { s3Error, S3StandIn, type S3Reply } from '../../support/s3-stand-in.js';
import { localFiles } from './support/local-files.js';

const { fileWith, newPath } = localFiles();
const { signal } = new AbortController();
const never = new Promise<never>(() => {});
const [first, second] = [fileWith('first'), fileWith('the second')];

describe('an S3 destination', () => {
  let store: S3StandIn;
  let client: S3Client;
  beforeEach(async () => {
    store = await S3StandIn.start();
  });
  afterEach(() => Promise.all([client.close(), store.stop()]));

  function open({
    host = '127.0.0.1',
    allowed = ['127.0.0.0/8'],
    silenceMs = 120_000,
    pathStyle = true,
  } = {}) {
    const guard = new AddressGuard(allowed, async () => [{ address: '127.0.0.1', family: 4 }]);
    client = new S3Client(guard, { silenceMs, retryPausesMs: [0, 0] });
    const { endpoint, ...credentials } = store.settings;
    const s3 = { endpoint: endpoint.replace('127.0.0.1', host), region: 'here', pathStyle };
    return new ProbedDestination(new S3Folder(client, 's3://lake/o', s3, () => credentials), 2);
  }
  const content = () => store.objects.get('s3://lake/o/a')?.toString();

  it('probes once, and then needs one PUT per file', async () => {
    const [destination, bytes, name] = [open(), randomBytes(300_000), 'date=1/a +%(é'];
    await Promise.all([destination.probe(), destination.probe()]);
    expect(await destination.write(name, fileWith(bytes), signal)).toBe(bytes.length);
    expect(await destination.write('_SUCCESS', null, signal)).toBe(0);
    expect(store.objects.get(destination.urlOf(name))?.equals(bytes)).toBe(true);
    expect(store.calls.map(({ method, path }) => `${method} ${path}`)).toEqual([
      'PUT /lake/o/_millrace/probe',
      'PUT /lake/o/_millrace/probe',
      'PUT /lake/o/date%3D1/a%20%2B%25%28%C3%A9',
      'PUT /lake/o/_SUCCESS',
    ]);
  });

  it('names the bucket in the host without path style', async () => {
    await open({ host: 'store.test', pathStyle: false }).write('a', first, signal);
    const host = expect.stringMatching(/^lake\.store\.test:/);
    expect(store.uploads).toMatchObject([{ path: '/o/a', headers: { host } }]);
  });

  describe.each(['honoured', 'ignored', 'rejected'] as const)(
    'whose condition is %s',
    (condition) => {
      beforeEach(() => {
        store.condition = condition;
      });

      it('says so, and keeps the first file of a name', async () => {
        const destination = open();
        expect(await destination.probe()).toEqual({ conditionalWrites: condition === 'honoured' });
        await destination.write('a', first, signal);
        expect([await destination.write('a', second, signal), content()]).toEqual([5, 'first']);
      });

      it('does not upload again after a lost answer', async () => {
        store.script = (call, serve) => {
          const reply = serve();
          return store.uploads.includes(call) ? 'hang up' : reply;
        };
        expect([await open().write('a', first, signal), store.uploads.length]).toEqual([5, 1]);
      });
    },
  );

  it('works with credentials that may only PUT', async () => {
    store.script = ({ method }, serve) => (method === 'PUT' ? serve() : { status: 403 });
    const destination = open();
    expect(await destination.write('a', first, signal)).toBe(5);
    expect([await destination.write('a', second, signal), content()]).toEqual([undefined, 'first']);
  });

  it.each([
    [403, 'FILES.ACCESS_DENIED'],
    [200, 'FILES.STORE_REFUSED'],
    [404, 'FILES.STORE_REFUSED'],
  ])('writes nothing without conditions if each HEAD gets %i', async (status, code) => {
    store.script = ({ method }) => ({ status: method === 'PUT' ? 200 : status });
    await expect(open().write('a', first, signal)).rejects.toMatchObject({ code });
    expect(store.uploads).toEqual([]);
  });

  it.each<S3Reply>([{ status: 409 }, { status: 503 }, s3Error(400, 'RequestTimeout'), 'hang up'])(
    'retries after %j',
    async (reply) => {
      store.script = (call, serve) => (store.uploads.slice(0, 2).includes(call) ? reply : serve());
      expect([await open().write('a', first, signal), content()]).toEqual([5, 'first']);
    },
  );

  it.each<[string, string, number, S3Reply]>([
    ['STORE_UNAVAILABLE', '500', 3, { status: 500 }],
    ['STORE_UNAVAILABLE', 'does not have', 3, { status: 412 }],
    ['ACCESS_DENIED', '(400 ExpiredToken)', 1, s3Error(400, 'ExpiredToken', '<Token>x</Token>')],
    ['STORE_REFUSED', 'Create the bucket', 1, s3Error(404, 'NoSuchBucket')],
    ['STORE_REFUSED', 'region` to there', 1, s3Error(400, 'Malformed', '<Region>there</Region>')],
    ['STORE_REFUSED', '307', 1, { status: 307, headers: { location: '/elsewhere' } }],
    // The body never ends.
    [
      'STORE_REFUSED',
      '400',
      1,
      { status: 400, headers: { 'content-length': '99999' }, body: 'x'.repeat(20_000) },
    ],
  ])('fails with %s (%s), and probes again', async (code, text, uploads, reply) => {
    store.script = (call, serve) => (store.uploads.includes(call) ? reply : serve());
    const destination = open();
    await expect(destination.write('a', first, signal)).rejects.toMatchObject({
      code: `FILES.${code}`,
      message: expect.stringContaining(text),
    });
    expect(store.uploads).toHaveLength(uploads);
    store.condition = 'ignored';
    expect(await destination.probe()).toEqual({ conditionalWrites: false });
  });

  it('fails all waiting writes with one failed probe, and recovers', async () => {
    store.script = (_, serve) => (store.calls.length === 1 ? { status: 403 } : serve());
    const destination = open();
    const writes = [...'abcde'].map((name) => destination.write(name, first, signal));
    for (const result of await Promise.allSettled(writes))
      expect(result).toMatchObject({ reason: { code: 'FILES.ACCESS_DENIED' } });
    expect(await destination.write('a', first, signal)).toBe(5);
  });

  it('gives up on a silent store', async () => {
    store.script = () => never;
    await expect(open({ silenceMs: 20 }).probe()).rejects.toMatchObject({
      code: 'FILES.STORE_UNAVAILABLE',
    });
  });

  it.each([{ path: newPath() }, { bytes: 6 }, { sha256: second.sha256 }])(
    'stores nothing from a damaged spool (%#)',
    async (damage) => {
      await expect(open().write('a', { ...first, ...damage }, signal)).rejects.toThrow('store');
      expect(content()).toBeUndefined();
    },
  );

  it('limits its uploads, and passes on the permits of aborted ones', async () => {
    store.script = ({ url }, serve) => (/\/[xyz]$/.test(url) ? never : serve());
    const [destination, stop] = [open(), new AbortController()];
    const hanging = [...'xyz'].map((name) => destination.write(name, first, stop.signal));
    const last = destination.write('a', first, signal);
    await eventually(
      () => store.uploads.length,
      (count) => count >= 2,
    );
    stop.abort('stopped');
    for (const result of await Promise.allSettled(hanging))
      expect(result).toMatchObject({ reason: 'stopped' });
    expect([await last, store.uploads.length]).toEqual([5, 3]);
  });

  it.each(['127.0.0.1', 'store.test'])('does not connect to the private %s', async (host) => {
    await expect(open({ host, allowed: [] }).probe()).rejects.toMatchObject({
      code: 'FILES.ADDRESS_FORBIDDEN',
    });
    expect(store.calls).toEqual([]);
  });
});
