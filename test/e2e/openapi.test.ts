import { Validator } from '@seriousme/openapi-schema-validator';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { startInstallation, type Installation } from '../support/installation.js';
import { placesOfNumbers, withNumber, type Schema } from './support/body-numbers.js';
import { explanationFaults } from './support/openapi-examples.js';

interface Operation {
  readonly requestBody?: {
    readonly content: Readonly<Record<string, { readonly schema?: Schema; example?: unknown }>>;
  };
  readonly security?: readonly Readonly<Record<string, readonly string[]>>[];
  readonly responses: Readonly<
    Record<string, { readonly content?: Readonly<Record<string, { readonly schema?: object }>> }>
  >;
}

interface Document {
  readonly openapi: string;
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: {
    readonly securitySchemes: Readonly<Record<string, object>>;
    readonly schemas: Readonly<Record<string, Schema>>;
  };
}

/** The REST routes that users rely on. */
const ROUTES = [
  'GET /v1/topics',
  'PUT GET DELETE /v1/topics/{topic}',
  'PUT GET DELETE /v1/topics/{topic}/schemas/{type}',
  'PUT GET /v1/topics/{topic}/schemas/{type}/{version}',
  'GET /v1/topics/{topic}/schema-faults',
  'POST /v1/topics/{topic}/try-filter',
  'POST GET /v1/topics/{topic}/events',
  'POST GET /v1/topics/{topic}/scheduled-events',
  'GET PATCH DELETE /v1/topics/{topic}/scheduled-events/{id}',
  'GET /v1/topics/{topic}/events/{partition}/{offset}',
  'GET /v1/topics/{topic}/events/{partition}/{offset}/deliveries',
  'GET /v1/events',
  'GET /v1/events/{messageId}',
  'GET /v1/timelines/{correlationId}',
  'POST GET /v1/subscriptions',
  'PUT GET PATCH DELETE /v1/subscriptions/{id}',
  'POST /v1/subscriptions/{id}/pause',
  'POST /v1/subscriptions/{id}/resume',
  'POST /v1/subscriptions/{id}/resend',
  'POST /v1/subscriptions/{id}/resend-range',
  'POST /v1/subscriptions/{id}/test',
  'POST /v1/subscriptions/{id}/test/{type}',
  'GET /v1/subscriptions/{id}/secret',
  'POST /v1/subscriptions/{id}/secret/rotate',
  'POST /v1/subscriptions/{id}/seek',
  'GET /v1/subscriptions/{id}/stats',
  'GET /v1/subscriptions/{id}/attempts',
  'GET /v1/subscriptions/{id}/counts',
  'POST /v1/subscriptions/{id}/compare',
  'GET /v1/subscriptions/{id}/deliveries',
  'GET /v1/subscriptions/{id}/deliveries/{deliveryId}',
  'GET /v1/subscriptions/{id}/deliveries/{deliveryId}/attempts',
  'GET /v1/activity/attempts',
  'GET /v1/subscriptions/{id}/gaps',
  'POST /v1/subscriptions/{id}/retry',
  'GET /v1/subscriptions/{id}/dead-letters',
  'GET DELETE /v1/subscriptions/{id}/dead-letters/{messageId}',
  'GET /v1/operations/{id}',
  'GET /v1/streams/{id}/events',
  'POST /v1/streams/{id}/commit',
  'POST /v1/streams/{id}/tokens',
  'GET /v1/subscriptions/{id}/files',
  'POST /v1/subscriptions/{id}/flush',
  'POST /v1/queues/{id}/receive',
  'POST /v1/queues/{id}/ack',
  'POST /v1/queues/{id}/nack',
  'POST /v1/queues/{id}/release',
  'POST /v1/queues/{id}/extend',
  'POST /v1/queues/{id}/reject',
  'POST /v1/queues/{id}/purge',
  'GET /v1/queues/{id}/jobs/{jobId}',
  'POST /v1/queues/{id}/jobs/{jobId}/cancel',
  'POST /v1/queues/{id}/jobs/{jobId}/reject',
  'POST /v1/queues/{id}/jobs/{jobId}/tokens',
  'GET /v1/queues/{id}/peek',
  'GET /v1/queues/{id}/jobs',
  'GET /v1/queues/{id}/stats',
  ...['', '/topics', '/partitions'].map((part) => `GET /v1/cluster${part}`),
  ...['', '/{group}', '/{group}/partitions'].map((part) => `GET /v1/activity/groups${part}`),
  'GET /v1/activity/overview',
  'GET /v1/activity/series',
  'GET /v1/activity/subscriptions',
  'GET /v1/activity/topics',
  'GET /v1/activity/audit',
  'GET /v1/activity/retention',
  'POST GET /v1/batch-jobs',
  'GET DELETE /v1/batch-jobs/{id}',
  ...['slices', 'files', 'events'].map((list) => `GET /v1/batch-jobs/{id}/${list}`),
  ...['claim', 'progress', 'complete', 'release', 'fail', 'retry', 'cancel'].map(
    (verb) => `POST /v1/batch-jobs/{id}/${verb}`,
  ),
  'POST GET DELETE /v1/session',
  'POST GET /v1/sources',
  'PUT GET DELETE /v1/sources/{id}',
  'GET /v1/sources/{id}/refusals',
  'POST GET /in/{id}',
  'POST GET /v1/keys',
  'GET DELETE /v1/keys/{id}',
  'GET /v1/tenants',
  'PUT GET DELETE /v1/tenants/{id}',
  'GET /v1/tenants/{id}/deletion',
  'POST /v1/tenants/{id}/release',
  'GET /v1/encryption',
  'POST /v1/encryption/reencrypt',
];

const routes = ROUTES.flatMap((line) => {
  const words = line.split(' ');
  const path = words.at(-1) ?? '';
  return words.slice(0, -1).map((method) => [method, path] as const);
});

const nameless = (path: string): string => path.replaceAll(/\{[^}]+\}/g, '{}');

describe('the OpenAPI document of a whole process', () => {
  let installation: Installation;
  let document: Document;

  beforeAll(async () => {
    installation = await startInstallation('together');
    const answer = await fetch(installation.url('GET', '/openapi.json'));
    document = (await answer.json()) as Document;
  });

  afterAll(() => installation.stop());

  const operationOf = (method: string, path: string): Operation | undefined => {
    const found = Object.entries(document.paths).find(
      ([candidate, item]) => nameless(candidate) === nameless(path) && method.toLowerCase() in item,
    );
    return found?.[1][method.toLowerCase()];
  };

  it('follows the OpenAPI specification', async () => {
    const { valid, errors } = await new Validator().validate({ ...document });
    expect(errors ?? []).toEqual([]);
    expect(valid).toBe(true);
  });

  it("is the source of the client's types; if not, run `npm run generate`", () => {
    const types = new URL('../../packages/client/src/openapi.generated.ts', import.meta.url);
    const source = JSON.stringify([document.paths, document.components]);
    const [, hash] = /Source: (\w+)/.exec(readFileSync(types, 'utf8')) ?? [];
    expect(hash).toBe(createHash('sha256').update(source).digest('hex'));
  });

  it.each(routes)('describes %s %s and its responses', (method, path) => {
    const operation = operationOf(method, path);
    expect(operation).toBeDefined();
    const answers = Object.entries(operation?.responses ?? {}).filter(([status]) =>
      status.startsWith('2'),
    );
    expect(answers).not.toEqual([]);
    for (const [status, { content }] of answers) {
      if (status === '204') continue;
      expect(Object.values(content ?? {}).map(({ schema }) => schema)).toContainEqual(
        expect.any(Object),
      );
    }
  });

  it('explains every operation, with examples that match their schemas', () => {
    expect(explanationFaults(document)).toEqual([]);
  });

  it('would fail for a missing text, a missing example and a wrong one', () => {
    const schema = { type: 'object', properties: { id: {} } };
    const content = { 'a/b': { schema }, 'c/d': { schema, example: { di: 1 } } };
    const paths = { '/': { get: { responses: { 200: { content } } } } };
    expect(explanationFaults({ paths, components: {} })).toEqual([
      'get /: no text',
      'get /: no example',
      'get /: body must NOT have additional properties',
    ]);
  });

  it('treats 100 / 60 like 1.5 in every number of every body', async () => {
    const headers = {
      authorization: `Bearer ${installation.adminKey}`,
      'content-type': 'application/json',
    };
    const refusalOf = async (method: string, path: string, json: unknown) => {
      const url = installation.url(method, path.replaceAll(/\{[^}]+\}/g, 'missing'));
      const response = await fetch(url, { method, headers, body: JSON.stringify(json) });
      const text = await response.text();
      return response.status === 400 ? (JSON.parse(text) as { detail: string }).detail : null;
    };
    const [checked, faults]: [string[], string[]] = [[], []];
    for (const [path, item] of Object.entries(document.paths))
      for (const [verb, { requestBody }] of Object.entries(item)) {
        const { schema = {}, example } = requestBody?.content['application/json'] ?? {};
        const method = verb.toUpperCase();
        // Filters keep all digits on purpose.
        const places = placesOfNumbers(schema, document.components.schemas).filter(
          (place) => !place.includes('filter'),
        );
        const checks = places.map(async (place) => {
          const name = `${method} ${path} ${place.join('.')}`;
          const short = await refusalOf(method, path, withNumber(example, place, 1.5));
          const long = await refusalOf(method, path, withNumber(example, place, 100 / 60));
          checked.push(name);
          if (long !== short) faults.push(`${name}: ${long}`);
        });
        await Promise.all(checks);
      }
    expect(checked).toContain('PATCH /v1/subscriptions/{id} queue.perTenant.maxPerSecond');
    expect(faults).toEqual([]);
  });

  it('does not call the key a JWT', () => {
    expect(JSON.stringify(document)).not.toContain('JWT');
  });

  it('can be found from GET / without a key', async () => {
    const root = await fetch(installation.url('GET', '/'));
    const { links } = (await root.json()) as { links: { openapi: string } };
    expect(await (await fetch(new URL(links.openapi, root.url))).json()).toEqual(document);
  });

  it('requires no security scheme that it does not describe', () => {
    const operations = Object.values(document.paths).flatMap((item) => Object.values(item));
    const named = operations.flatMap(({ security = [] }) => security.flatMap(Object.keys));
    const described = Object.keys(document.components.securitySchemes);
    expect(named.filter((name) => !described.includes(name))).toEqual([]);
  });

  it('contains all schemas that it refers to', () => {
    const text = JSON.stringify(document);
    const references = [...text.matchAll(/"\$ref":"#\/([^"]+)"/g)].map(([, path]) => path ?? '');
    const missing = references.filter((path) => {
      let node: unknown = document;
      for (const part of path.split('/'))
        node = (node as Record<string, unknown> | undefined)?.[part];
      return node === undefined;
    });
    expect(missing).toEqual([]);
  });
});
