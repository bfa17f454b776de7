import { schemasState } from '#kafka/contracts/catalog.contracts.js';
import type { StateSource } from '#kafka/transport/state/table-source.js';
import { stateSourceOf } from '#kafka/transport/tokens.js';
import { uniqueName } from '../../support/client.js';
import { CatalogApp } from './catalog-app.js';

interface Schema {
  readonly uid: string;
  readonly version: number;
  readonly code?: string;
  readonly [field: string]: unknown;
}

const string = { type: 'string' };
const order = { type: 'object', required: ['id'], properties: { id: string } };

describe('schemas', () => {
  let catalog: CatalogApp;
  let topic: string;

  beforeAll(async () => {
    catalog = await CatalogApp.start();
    topic = await catalog.client.createTopic({ partitions: 1 });
  });
  afterAll(() => catalog.stop());

  const call = (method: string, type: string, json?: unknown, headers?: Record<string, string>) =>
    catalog.client.call<Schema>(method, `/v1/topics/${topic}/schemas/${type}`, { json, headers });

  it('get a new version unless they equal the newest one', async () => {
    const type = uniqueName('type');
    const first = await call('PUT', type, { schema: order });
    expect(first.status).toBe(201);
    expect(first.body).toMatchObject({ topic, type, version: 1, compatibility: 'NONE' });
    const reordered = { properties: { id: string }, required: ['id'], type: 'object' };
    const again = await call('PUT', type, { schema: reordered });
    expect(again.status).toBe(200);
    expect(again.body).toEqual(first.body);
    expect((await call('PUT', type, { schema: true })).body).toMatchObject({ version: 2 });
    expect((await call('GET', type)).body).toMatchObject({ version: 2, schema: true });
    const old = (await call('GET', `${type}/1`)).body;
    expect(JSON.stringify(old['schema'])).toBe(JSON.stringify(order));
    expect((await call('GET', `${type}/3`)).body.code).toBe('SCHEMAS.NOT_FOUND');
  });

  it('are published to every process', async () => {
    const type = uniqueName('type');
    const { uid } = (await call('PUT', type, { schema: order })).body;
    await catalog.schemaKnown(uid, (state) => state?.version === 1 && state.type === type);
    expect(catalog.schemas.get(uid)?.schema).toEqual(order);
    await call('PUT', type, { schema: false });
    await catalog.schemaKnown(uid, (state) => state?.version === 2 && state.schema === false);
  });

  it('must be compatible according to their mode', async () => {
    const type = uniqueName('type');
    await call('PUT', type, { schema: order, compatibility: 'BACKWARD' });
    const stricter = { ...order, required: ['id', 'sum'] };
    const rejected = await call('PUT', type, { schema: stricter });
    expect(rejected.status).toBe(409);
    expect(rejected.body).toMatchObject({
      code: 'SCHEMAS.INCOMPATIBLE',
      faults: [{ direction: 'BACKWARD', path: '', keyword: 'required/sum' }],
    });
    const undecidable = await call('PUT', type, { schema: { anyOf: [order] } });
    expect(undecidable.body).toMatchObject({
      code: 'SCHEMAS.COMPATIBILITY_UNDECIDABLE',
      keyword: 'anyOf',
    });
    const looser = { ...order, required: [] };
    expect((await call('PUT', type, { schema: looser })).body.version).toBe(2);
    const forced = await call('PUT', type, { schema: stricter, compatibility: 'NONE' });
    expect(forced.body).toMatchObject({ version: 3, compatibility: 'NONE' });
  });

  it('are checked in a dry run, also before their topic exists', async () => {
    const type = uniqueName('type');
    const json = { schema: order, compatibility: 'BACKWARD' };
    const tried = await call('PUT', `${type}/1?dryRun=true`, json);
    expect(tried).toMatchObject({ status: 200, body: { version: 1 } });
    expect((await call('PUT', type, json)).status).toBe(201);
    const stricter = { schema: { ...order, required: ['id', 'sum'] } };
    expect((await call('PUT', `${type}?dryRun=true`, stricter)).status).toBe(409);

    const codeOf = async (schema: object) => {
      const path = `/v1/topics/none/schemas/${type}?dryRun=true`;
      return (await catalog.client.call('PUT', path, { json: { ...json, schema } })).body['code'];
    };
    expect(await codeOf({ type: 'objekt' })).toBe('SCHEMAS.INVALID');
    expect(await codeOf({ anyOf: [order] })).toBe('SCHEMAS.COMPATIBILITY_UNDECIDABLE');
    expect(await codeOf(order)).toBe('CATALOG.TOPIC_NOT_FOUND');
  });

  it('are registered only with the version in the request', async () => {
    const type = uniqueName('type');
    expect((await call('PUT', `${type}/2`, { schema: order })).status).toBe(409);
    expect((await call('PUT', `${type}/1`, { schema: order })).status).toBe(201);
    expect((await call('PUT', `${type}/2`, { schema: true })).status).toBe(201);
    expect((await call('PUT', `${type}/1`, { schema: order })).status).toBe(200);
    expect((await call('PUT', `${type}/1`, { schema: true })).body.code).toBe(
      'SCHEMAS.VERSION_CONFLICT',
    );
    expect((await call('PUT', `${type}/x`, { schema: true })).status).toBe(400);
  });

  it('are changed only if If-Match matches', async () => {
    const type = uniqueName('type');
    const etag = (await call('PUT', type, { schema: order })).headers.get('etag')!;
    const match = { 'if-match': etag };
    expect((await call('PUT', type, { schema: true }, match)).status).toBe(201);
    expect((await call('PUT', type, { schema: false }, match)).status).toBe(412);
  });

  it('are listed by type, including `*` and types that need escaping', async () => {
    const own = await catalog.client.createTopic({ partitions: 1 });
    const path = `/v1/topics/${own}/schemas`;
    const types = ['*', 'a/b c', 'x'.repeat(200), 'ü'];
    for (const type of types)
      await catalog.client.must('PUT', `${path}/${encodeURIComponent(type)}`, {
        json: { schema: order },
      });
    interface Page {
      readonly data: readonly { readonly type: string }[];
      readonly nextCursor: string | null;
    }
    const first = await catalog.client.must<Page>('GET', `${path}?limit=3`);
    const rest = await catalog.client.must<Page>('GET', `${path}?cursor=${first.nextCursor}`);
    expect([...first.data, ...rest.data].map(({ type }) => type)).toEqual(types);
    expect(rest.nextCursor).toBeNull();
  });

  it('are documented without a new version, and only the schema reaches every process', async () => {
    const type = uniqueName('type');
    const examples = [{ id: 'a\0', constructor: 'Lotus' }];
    const listed = await call('PUT', type, { description: 'Made.', examples });
    expect(listed).toMatchObject({ status: 201, body: { version: 0 } });
    expect(listed.body).not.toHaveProperty('schema');
    const { uid } = listed.body;
    const source = catalog.app.get<StateSource<unknown>>(stateSourceOf(schemasState), {
      strict: false,
    });
    for await (const row of source.rows()) expect(row.uid).not.toBe(uid);

    expect(await call('PUT', type, { schema: order })).toMatchObject({
      status: 201,
      body: { uid, version: 1 },
    });
    expect((await call('PUT', type, { deprecated: true })).status).toBe(200);
    await catalog.schemaKnown(uid, (state) => state?.version === 1);
    expect(JSON.stringify(catalog.schemas.get(uid))).not.toMatch(/Made|Lotus/);

    const reader = catalog.client.as(
      catalog.createKey({ scopes: ['consume'], tenant: 'acme' }).key,
    );
    const path = `/v1/topics/${topic}/schemas`;
    const summary = {
      uid,
      type,
      newestVersion: 1,
      compatibility: 'NONE',
      description: 'Made.',
      deprecated: true,
      exampleCount: 1,
    };
    expect((await reader.must('GET', path))['data']).toContainEqual(summary);
    const read = await reader.must('GET', `${path}/${type}`);
    expect(read).toMatchObject({ ...summary, schema: order });
    expect(JSON.stringify(read['examples'])).toBe(JSON.stringify(examples));
  });

  it('must match the examples, so both may change in one request', async () => {
    const type = uniqueName('type');
    await call('PUT', type, { schema: order, examples: [{ id: 'a' }] });
    expect((await call('PUT', type, { examples: [{ id: 'a' }, { id: 1 }] })).body).toMatchObject({
      code: 'SCHEMAS.EXAMPLE_MISMATCH',
      eventType: type,
      detail: `examples[1] of "${type}" does not match the schema: /id must be string.`,
    });
    expect((await call('PUT', type, { schema: string })).body.code).toBe(
      'SCHEMAS.EXAMPLE_MISMATCH',
    );
    expect((await call('PUT', type, { schema: string, examples: ['a'] })).body.version).toBe(2);
    const earlier = await call('PUT', `${type}/1`, { schema: order, examples: [{ id: 'a' }] });
    expect(earlier.body.code).toBe('SCHEMAS.VERSION_CONFLICT');
  });

  it('of `*` apply to the examples of types without their own', async () => {
    const own = await catalog.client.createTopic({ partitions: 1 });
    const codeOf = async (type: string, json: object) =>
      (await catalog.client.call('PUT', `/v1/topics/${own}/schemas/${type}`, { json })).body[
        'code'
      ];
    expect(await codeOf('own', { schema: true, examples: [1] })).toBeUndefined();
    expect(await codeOf('bare', { examples: ['a'] })).toBeUndefined();
    expect(await codeOf('*', { schema: order })).toBe('SCHEMAS.EXAMPLE_MISMATCH');
    expect(await codeOf('*', { schema: string })).toBeUndefined();
    expect(await codeOf('bare', { examples: [1] })).toBe('SCHEMAS.EXAMPLE_MISMATCH');
    expect(await codeOf('*', { examples: ['a'] })).toBe('REQUEST.INVALID');
  });

  it('are deleted with their type, which can then start anew', async () => {
    const type = uniqueName('type');
    const { uid } = (await call('PUT', type, { schema: order, description: 'Made.' })).body;
    await catalog.schemaKnown(uid, (state) => state !== undefined);
    expect((await call('DELETE', type, undefined, { 'if-match': '"stale"' })).status).toBe(412);
    expect((await call('DELETE', type)).status).toBe(204);
    await catalog.schemaKnown(uid, (state) => state === undefined);
    expect((await call('DELETE', type)).body.code).toBe('SCHEMAS.NOT_FOUND');
    expect((await call('DELETE', 'a%00')).status).toBeLessThan(500);
    expect((await call('PUT', type, {})).body).toMatchObject({ version: 0, description: '' });
  });

  it('are deleted with their topic', async () => {
    catalog.answerSubscriptions(0);
    const own = await catalog.client.createTopic({ partitions: 1 });
    const path = `/v1/topics/${own}/schemas/t`;
    const { uid } = await catalog.client.must<Schema>('PUT', path, { json: { schema: order } });
    await catalog.client.must('DELETE', `/v1/topics/${own}?data=delete`);
    await catalog.schemaKnown(uid, (state) => state === undefined);
    expect((await catalog.client.call('GET', path)).body['code']).toBe('CATALOG.TOPIC_NOT_FOUND');
    await catalog.client.createTopic({ partitions: 1 }, own);
    expect((await catalog.client.call('GET', path)).body['code']).toBe('SCHEMAS.NOT_FOUND');
  });

  const deep = (levels: number): unknown => (levels === 0 ? true : { not: deep(levels - 1) });

  it.each<[string, number, unknown]>([
    ['REQUEST.INVALID', 400, { schema: null }],
    ['REQUEST.INVALID', 400, { description: 'a\0' }],
    ['REQUEST.INVALID', 400, { description: 'x'.repeat(4_001) }],
    ['REQUEST.INVALID', 400, { examples: Array(11).fill(1) }],
    ['REQUEST.INVALID', 400, { examples: { id: 'a' } }],
    ['SCHEMAS.EXAMPLES_TOO_LARGE', 413, { examples: Array(2).fill('x'.repeat(70_000)) }],
    ['SCHEMAS.EXAMPLES_TOO_LARGE', 413, { examples: [deep(70)] }],
    ['SCHEMAS.EXAMPLE_MISMATCH', 409, { schema: false, examples: [null] }],
    ['REQUEST.INVALID', 400, { schema: 'string' }],
    ['REQUEST.INVALID', 400, { schema: [] }],
    ['REQUEST.INVALID', 400, { schema: true, compatibility: 'SOME' }],
    ['REQUEST.UNKNOWN_FIELD', 400, { schema: true, mode: 'FULL' }],
    ['SCHEMAS.INVALID', 400, { schema: { type: 'strng' } }],
    ['SCHEMAS.INVALID', 400, { schema: { $ref: 'https://example.com/x' } }],
    [
      'SCHEMAS.INVALID',
      400,
      { schema: { $schema: 'https://json-schema.org/draft/2019-09/schema' } },
    ],
    ['SCHEMAS.TOO_LARGE', 413, { schema: { description: 'x'.repeat(600_000) } }],
    ['SCHEMAS.TOO_LARGE', 413, { schema: deep(70) }],
  ])('are rejected with %s', async (code, status, body) => {
    const answer = await call('PUT', 'rejected', body);
    expect(answer.body.code).toBe(code);
    expect(answer.status).toBe(status);
    expect((await call('GET', 'rejected')).status).toBe(404);
  });
});
