import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { FilesDefinitions } from '#kits/file-settings/files-definitions.js';
import type { BatchSettings } from '#model/subscriptions/batch-settings.js';
import { uniqueName } from '../../support/client.js';
import { PlainKafka } from '../transport/support/plain-kafka.js';
import { SubscriptionsApp } from './subscriptions-app.js';

const credentials = { accessKeyId: 'hush-id', secretAccessKey: 'hush-key', sessionToken: 'hush' };
const endpoint = 'http://10.1.0.1:9000';
const bucket = (s3 = {}) => ({ url: 's3://lake/events', s3: { endpoint, ...credentials, ...s3 } });
const directory = { url: 'file:lake' };

describe('the definition of a batch subscription', () => {
  let app: SubscriptionsApp;
  let topic: string;
  let id: string;

  beforeAll(async () => {
    app = await SubscriptionsApp.start({
      files: { dir: '/srv/files', allowCidrs: ['10.1.0.0/16'] },
      webhooks: { allowCidrs: ['10.2.0.0/16'] },
    });
    ({ name: topic } = await app.createTopic({ openToTenants: false }));
  });
  beforeEach(() => {
    id = uniqueName('b');
  });
  afterAll(() => app.stop());

  const put = (batch: unknown, more = {}) =>
    app.client.call('PUT', `/v1/subscriptions/${id}`, {
      json: { topic, kind: 'batch', batch, ...more },
    });
  const patch = async (files: unknown, client = app.client) =>
    (await client.call('PATCH', `/v1/subscriptions/${id}`, { json: { batch: { files } } })).body;
  const row = async () =>
    (await app.dataSource.query(`SELECT * FROM subscriptions WHERE id = $1`, [id]))[0] as {
      uid: string;
      settings: BatchSettings;
    };
  const storedCredentials = async () => {
    const { uid, settings } = await row();
    return app.app.get(FilesDefinitions).credentialsOf(uid, settings.files.s3!);
  };

  it('has defaults, and shows its credentials nowhere', async () => {
    expect((await put({ files: bucket() })).body['batch']).toEqual({
      maxEvents: 100_000,
      maxBytes: 67_108_864,
      maxSeconds: 300,
      files: {
        url: 's3://lake/events',
        format: 'parquet',
        compression: 'snappy',
        partitionBy: 'hour',
        successMarker: false,
        s3: { endpoint, region: 'us-east-1', pathStyle: true },
      },
    });
    const kafka = await new PlainKafka().connect();
    const states = `${app.bed.prefix}state.${subscriptionsState.name}`;
    const records = await kafka.read(states, await kafka.count(states));
    await kafka.close();
    for (const kept of [records, await row()]) {
      expect(JSON.stringify(kept)).toContain('encryptedCredentials');
      expect(JSON.stringify(kept)).not.toContain('hush-');
    }
  });

  it('is not changed by the same PUT, or by a PUT of its view', async () => {
    const { body } = await put({ files: bucket() });
    const before = await row();
    for (const batch of [{ files: bucket() }, body['batch']])
      expect((await put(batch)).status).toBe(200);
    expect(await row()).toEqual(before);
  });

  it('keeps its credentials only for the same place, and replaces them together', async () => {
    await put({ files: bucket() });
    expect(await patch({ s3: { region: 'there' } })).toHaveProperty(
      'batch.files.s3.region',
      'there',
    );
    expect(await storedCredentials()).toEqual(credentials);
    for (const files of [
      { url: 's3://lake/other' },
      { s3: { endpoint: 'http://10.1.0.2' } },
      { s3: null },
      { s3: { secretAccessKey: 'half' } },
    ])
      expect(await patch(files)).toMatchObject({ code: 'FILES.CREDENTIALS_MISSING' });
    const s3 = { accessKeyId: 'a', secretAccessKey: 'b' };
    await patch({ s3 });
    expect(await storedCredentials()).toEqual(s3);
  });

  it('changes format and scheme by a patch, and checks a new address', async () => {
    await put({ maxEvents: 7, files: { ...bucket(), format: 'ndjson' } });
    expect(await patch({ ...directory, format: 'parquet' })).toMatchObject({
      batch: { maxEvents: 7, files: { ...directory, compression: 'snappy', s3: null } },
    });
    expect((await patch({ compression: 'zstd' }))['code']).toBeUndefined();
    expect(await patch({ format: 'ndjson' })).toHaveProperty('batch.files.compression', 'gzip');
    expect(await patch({ format: null })).toHaveProperty('batch.files.compression', 'snappy');
    expect(await patch(bucket({ endpoint: 'http://10.2.0.1' }))).toMatchObject({
      code: 'FILES.ADDRESS_FORBIDDEN',
    });
  });

  it("lets a tenant keep the operator's directory, but choose none", async () => {
    const tenant = app.as({ tenant: 'acme', topics: [topic] });
    const json = { topic, kind: 'batch', batch: { files: directory } };
    const forbidden = { code: 'FILES.DIRECTORY_FORBIDDEN' };
    expect((await tenant.call('POST', '/v1/subscriptions', { json })).body).toMatchObject(
      forbidden,
    );
    await put(json.batch, { tenant: 'acme' });
    expect(await patch({ partitionBy: 'day' }, tenant)).toHaveProperty(
      'batch.files.partitionBy',
      'day',
    );
    expect(await patch({ url: 'file:other' }, tenant)).toMatchObject(forbidden);
  });

  describe("with the machine's role", () => {
    const role = { url: 's3://lake/events', s3: { endpoint, machineRole: true } };
    const forbidden = { code: 'FILES.ROLE_FORBIDDEN' };

    it.each([
      ["a tenant's key", { tenant: 'acme' }],
      ['a key without the scope admin', {}],
    ])('can be kept by %s, but neither chosen nor moved', async (_, rights) => {
      const client = app.as({ ...rights, topics: [topic] });
      const json = { topic, kind: 'batch', batch: { files: role } };
      expect((await client.call('POST', '/v1/subscriptions', { json })).body).toMatchObject(
        forbidden,
      );
      await put({ files: bucket() }, { tenant: 'acme' });
      expect(await patch(role, client)).toMatchObject(forbidden);

      await patch(role);
      expect(await patch({ partitionBy: 'day' }, client)).toMatchObject({
        batch: { files: { ...role, partitionBy: 'day' } },
      });
      for (const files of [
        { url: 's3://lake/other' },
        { s3: { endpoint: 'http://10.1.0.2' } },
        { s3: { region: 'there' } },
      ])
        expect(await patch(files, client)).toMatchObject(forbidden);
    });

    it('forgets the access key, and needs a new one to leave the role', async () => {
      await put({ files: bucket() });
      await patch(role);
      expect((await row()).settings.files.s3).not.toHaveProperty('encryptedCredentials');
      expect(await patch({ s3: credentials })).toMatchObject({ code: 'FILES.FIELD_INVALID' });
      expect(await patch({ s3: { machineRole: false } })).toMatchObject({
        code: 'FILES.CREDENTIALS_MISSING',
      });
      await patch({ s3: { machineRole: false, ...credentials } });
      expect(await storedCredentials()).toEqual(credentials);
    });
  });

  it.each([
    [{}, 'URL_INVALID'],
    [{ url: 'gs://lake' }, 'SCHEME_UNSUPPORTED'],
    [{ url: 's3://hush-id:hush-key@lake' }, 'URL_INVALID'],
    [{ url: 's3://lake' }, 'CREDENTIALS_MISSING'],
    [{ url: 'file:///srv/other' }, 'PATH_OUTSIDE_ROOT'],
    [{ ...directory, s3: {} }, 'FIELD_INVALID'],
    [{ ...directory, compression: 'gzip' }, 'COMPRESSION_UNSUPPORTED'],
    [{ ...directory, partitionBy: 'none', successMarker: true }, 'FIELD_INVALID'],
    [bucket({ endpoint: 'http://10.2.0.1' }), 'ADDRESS_FORBIDDEN'],
    [bucket({ endpoint: 'http://0x7f.1' }), 'ADDRESS_FORBIDDEN'],
    [bucket({ endpoint: 'http://localhost' }), 'ADDRESS_FORBIDDEN'],
    [bucket({ endpoint: 'http://a:hush-key@10.1.0.1' }), 'FIELD_INVALID'],
    [bucket({ pathStyle: false }), 'FIELD_INVALID'],
    [bucket({ region: 'example.com/' }), 'FIELD_INVALID'],
    [bucket({ accessKeyId: 'hush-id\n' }), 'FIELD_INVALID'],
  ])('rejects the files %j with %s', async (files, code) => {
    const { status, body } = await put({ files });
    expect([status, body['code']]).toEqual([400, `FILES.${code}`]);
    expect(JSON.stringify(body)).not.toContain('hush-');
  });

  it.each([
    [null, {}, 'REQUEST.INVALID'],
    [{ files: directory }, { kind: 'queue' }, 'REQUEST.INVALID'],
    [{ files: directory, maxEvents: 0 }, {}, 'REQUEST.INVALID'],
    [{ files: directory, maxSeconds: 0 }, {}, 'REQUEST.INVALID'],
    [{ files: directory, maxBytes: 2 ** 28 + 1 }, {}, 'REQUEST.INVALID'],
    [null, { kind: 'webhook', webhook: { url: endpoint } }, 'WEBHOOKS.ADDRESS_FORBIDDEN'],
  ])('rejects the batch %j beside %j with %s', async (batch, more, code) => {
    expect((await put(batch, more)).body['code']).toBe(code);
  });
});
