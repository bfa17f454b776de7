import type { RegistryConnectionSettings } from '#lib/config/registry.config.js';
import type { SchemaId } from '#model/events/registry/frame.js';
import { localCertificate, localKey } from '../../../test/support/certificate.js';
import { RegistryStandIn, type RegistryReply } from '../../../test/support/registry-stand-in.js';
import { fetchSchema, MAX_REFERENCES } from './fetch-schema.js';
import { MAX_RESPONSE_BYTES, RegistryConnection } from './registry-connection.js';
import { RegistryUnavailable } from './registry.errors.js';

let registry: RegistryStandIn;
beforeEach(async () => {
  registry = await RegistryStandIn.start();
});
afterEach(() => registry.close());

const fetchBy = (id: SchemaId, more: Partial<RegistryConnectionSettings> = {}, ms = 60_000) =>
  fetchSchema(new RegistryConnection({ url: registry.url, ...more }, ms), id);
const fetchId = (id: number, more?: Partial<RegistryConnectionSettings>, ms?: number) =>
  fetchBy({ kind: 'id', id: String(id) }, more, ms);
const to = (...subjects: string[]) =>
  subjects.map((subject) => ({ name: subject, subject, version: 1 }));
const unusable = (reason: string, isFinal = true) => ({
  size: isFinal ? 0 : undefined,
  error: 'unusable-schema',
  reason: expect.stringContaining(reason),
});

describe('a schema of the registry', () => {
  it('comes with each of its references, read once', async () => {
    const proto = (schema: string, ...subjects: string[]) => ({
      schema,
      schemaType: 'PROTOBUF',
      references: to(...subjects),
    });
    registry.registerSubject('shop/money.proto', proto('money'));
    registry.registerSubject('line', proto('line', 'shop/money.proto'));
    const id = registry.register(proto('order', 'line', 'shop/money.proto'));
    const money = { name: 'shop/money.proto', schema: { text: 'money' } };
    expect(await fetchId(id, { authorization: 'Bearer t' })).toMatchObject({
      schema: { type: 'PROTOBUF', references: [{ schema: { references: [money] } }, money] },
    });
    expect(registry.requests).toHaveLength(3);
    expect(registry.authorization).toBe('Bearer t');
  });

  it('has the references of its own context, unless they name another', async () => {
    for (const subject of ['a', ':.eu:a', ':.us:a'])
      registry.registerSubject(subject, { schema: subject });
    const stored = { schema: 's', subject: ':.eu:orders-value', references: to('a', ':.us:a') };
    const references = [':.eu:a', ':.us:a'].map((text) => ({ schema: { text } }));
    expect(await fetchId(registry.register(stored))).toMatchObject({ schema: { references } });
  });

  it('is found by its id alone, if the subject does not have it', async () => {
    const id = String(registry.register({ schema: 's' }));
    const missing = { status: 404, body: { error_code: 40_403 } };
    registry.replies.set(`/schemas/ids/${id}?subject=t-key`, missing);
    expect(await fetchBy({ kind: 'id', id, subject: 't-key' })).toMatchObject({
      schema: { text: 's' },
    });
  });

  it('is found by its GUID, below the path of the URL', async () => {
    registry.replies.set('/sr/schemas/guids/g', { status: 200, body: { schema: '"int"' } });
    expect(await fetchBy({ kind: 'guid', id: 'g' }, { url: `${registry.url}/sr` })).toMatchObject({
      schema: { type: 'AVRO', text: '"int"' },
    });
  });

  it('needs no references if it is a JSON Schema', async () => {
    const id = registry.register({ schema: '{}', schemaType: 'JSON', references: to('gone') });
    expect(await fetchId(id)).toMatchObject({ schema: { type: 'JSON', references: [] } });
  });

  it('is unusable with a cycle, a missing reference, or another format', async () => {
    registry.registerSubject('a', { schema: 'a', references: to('b') });
    registry.registerSubject('b', { schema: 'b', references: to('a') });
    const fetchWith = (more: object) => fetchId(registry.register({ schema: 's', ...more }));
    expect(await fetchWith({ references: to('a') })).toEqual(unusable('refers to itself'));
    expect(await fetchWith({ references: to('c') })).toEqual(unusable('c does not exist', false));
    expect(await fetchWith({ schemaType: 'XML' })).toEqual(unusable('not Avro'));
  });

  it('is unusable with too many references or bytes', async () => {
    const subjects = Array.from({ length: MAX_REFERENCES + 1 }, (_, index) => `s${index}`);
    for (const subject of subjects) registry.registerSubject(subject, { schema: subject });
    const many = registry.register({ schema: 's', references: to(...subjects) });
    expect(await fetchId(many)).toEqual(unusable('references'));
    const large = registry.register({ schema: ' '.repeat(MAX_RESPONSE_BYTES) });
    expect(await fetchId(large)).toEqual(unusable('bytes'));
  });
});

describe("Apicurio's global id", () => {
  const id = { kind: 'globalId', id: '7' } as const;
  const fetchGlobal = () => fetchBy(id, { url: `${registry.url}/apis/ccompat/v7` });
  const serve = (path: string, body: unknown, status = 200) =>
    registry.replies.set(`/apis/registry/v2${path}`, { status, body });

  it.each([
    ['{"type":"record"}', 'AVRO'],
    ['"string"', 'AVRO'],
    ['syntax = "proto3";', 'PROTOBUF'],
  ])("is read from Apicurio's own API: %s", async (text, type) => {
    serve('/ids/globalIds/7', text);
    serve('/ids/globalIds/7/references', [{ name: 'n', artifactId: 'a/b', version: '2' }]);
    serve('/groups/default/artifacts/a%2Fb/versions/2', '{"type":"object"}');
    expect(await fetchGlobal()).toMatchObject({
      schema: { type, text, references: [{ name: 'n', schema: { type: 'JSON' } }] },
    });
  });

  it("is unknown if Apicurio says so, and never taken for Confluent's id", async () => {
    serve('/ids/globalIds/7', { error_code: 404, name: 'ArtifactNotFoundException' }, 404);
    registry.register({ schema: '"int"' }, 7);
    expect(await fetchGlobal()).toMatchObject({ error: 'unknown-schema' });
    expect(await fetchBy(id)).toMatchObject({ error: 'unknown-schema' });
  });
});

describe('the registry', () => {
  it('makes an id unknown only with its own error code', async () => {
    expect(await fetchId(9)).toMatchObject({ error: 'unknown-schema' });
  });

  it.each<[RegistryReply | 'hang up', string]>([
    ['hang up', 'cannot be reached (ECONNRESET)'],
    [{ status: 404, body: '<h1>Not Found</h1>' }, 'status 404. Check SCHEMA_REGISTRY_URL'],
    [{ status: 404, body: { error_code: 404, name: 'NotFoundException' } }, 'status 404'],
    [{ status: 401 }, 'refuses Millrace (401)'],
    [{ status: 403, body: { error_code: 40_403 } }, 'refuses Millrace (403)'],
    [{ status: 429 }, 'status 429'],
    [{ status: 500 }, 'status 500'],
    [{ status: 302, headers: { location: '/login' } }, 'status 302'],
    [{ status: 200, headers: { 'content-type': 'text/html' }, body: '<p>' }, 'web page'],
    [{ status: 200, body: { status: 'ok' } }, 'no schema'],
    [{ status: 200, body: { schema: 's', references: 3 } }, 'no schema'],
  ])('is away if it answers %j', async (reply, message) => {
    registry.stop(reply);
    const error = await fetchId(1).catch((thrown: Error) => thrown);
    expect(error).toBeInstanceOf(RegistryUnavailable);
    expect(String(error)).toContain(message);
    expect(String(error)).not.toContain('127.0.0.1');
  });

  it('is away if only a reference fails, or if it is too slow', async () => {
    registry.replies.set('/subjects/a/versions/1?deleted=true', { status: 503 });
    const id = registry.register({ schema: 's', references: to('a') });
    await expect(fetchId(id)).rejects.toThrow('status 503');
    registry.hold();
    await expect(fetchId(id, {}, 20)).rejects.toThrow('does not answer');
  });

  it('is trusted over TLS only with its authority', async () => {
    await registry.close();
    registry = await RegistryStandIn.start({ cert: localCertificate, key: localKey });
    const id = registry.register({ schema: '"int"' });
    await expect(fetchId(id)).rejects.toThrow('set SCHEMA_REGISTRY_CA_FILE');
    expect(await fetchId(id, { ca: localCertificate })).toHaveProperty('schema');
  });
});
