import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';

import { startCommand } from '../../../../test/support/command-line.js';
import type { Host } from '../host.js';
import { parseDefinitions } from './definitions-file.js';

const parse = (text: string, env = {}) => parseDefinitions('m.yaml', text, env);
const hook = (webhook: string) =>
  `subscriptions:\n  s:\n    topic: t\n    kind: webhook\n    webhook: ${webhook}`;

describe('a file of definitions', () => {
  it('can be the example of the docs', async () => {
    const page = readFileSync(
      join(import.meta.dirname, '../../../../docs/operations/definitions.md'),
      'utf8',
    );
    const env = { CRM_TOKEN: 'a: #b', STRIPE_SECRET: 'whsec_1' };
    const { definitions } = await parse(/```yaml\n([^`]+)/.exec(page)![1]!, env);
    expect(definitions.sources!['shop-stripe']!.secrets).toEqual(['whsec_1']);
    expect(definitions.subscriptions!['shop-crm']!.webhook!.headers).toEqual({
      authorization: 'Bearer a: #b',
    });
  });

  it('may have merge keys, numbers as names, empty topics and a literal ${', async () => {
    const { definitions } = await parse(`topics:
  a: &a { partitions: 2, schemas: { t: { schema: { const: '\${X}' } } } }
  2026: { <<: *a, partitions: 3 }
  c:
subscriptions:
  s: { topic: a, kind: stream, name: '$\${X} $1', start: { offsets: { 0: 5 } } }`);
    const schemas = { t: { schema: { const: '${X}' } } };
    expect(definitions).toEqual({
      topics: { a: { partitions: 2, schemas }, 2026: { partitions: 3, schemas }, c: null },
      subscriptions: {
        s: { topic: 'a', kind: 'stream', name: '${X} $1', start: { offsets: { 0: 5 } } },
      },
    });
  });

  it.each([
    ['# nothing', 'm.yaml is empty'],
    ['- a', 'm.yaml:1: The file must be a mapping.'],
    ['topics:\n  a: [', 'm.yaml:2: This is not valid YAML'],
    ['topics:\n  a: !env X', 'm.yaml:2: This is not valid YAML'],
    ['topics:\n  a:\n  a:', 'm.yaml:3: This name appears twice'],
    ['topics: {}\n---\ntopics: {}', 'm.yaml:2: The file must be one document'],
    ['topics: &a { a: *a }', 'm.yaml has an alias that cannot be resolved'],
    [
      'subscriptions:\n  a: { filter: { data: { gt: { n: 0.10000000000000000001 } } } }',
      'm.yaml:2: Numbers beyond',
    ],
    ['topics:\n  a: { retentionSeconds: .inf }', 'm.yaml:2: Numbers beyond'],
    ['topics: {}\nsubscriptions: []', 'm.yaml:2: subscriptions must be a mapping.'],
    [
      'topics:\n  a:\n    partitons: 2',
      'm.yaml:3: topics.a has no field "partitons". Use partitions,',
    ],
    ['topics:\n  a:\n    partitions: "2"', 'm.yaml:3: topics.a.partitions must be a whole number.'],
    ['topics:\n  a:\n    partitions: 0', 'm.yaml:3: topics.a.partitions must be >= 1.'],
    [
      'topics:\n  a:\n  millrace.b:',
      'm.yaml:3: topics cannot have the name "millrace.b". Use letters',
    ],
    ['subscriptions:\n  s: { kind: queue }', 'm.yaml:2: subscriptions.s needs the field "topic".'],
    [
      'subscriptions:\n  s: { topic: t, kind: stream, start: now }',
      'm.yaml:2: subscriptions.s.start must be earliest,',
    ],
    [hook('\n      retry:\n        backoffSeconds:\n          - 1\n          - 5m'), 'm.yaml:9: '],
    [
      'sources:\n  s: { topic: t, provider: slack, secrets: [abc] }',
      'm.yaml:2: sources.s.secrets.0 is a secret.',
    ],
    [
      'sources:\n  s: { topic: t, provider: strip }',
      'm.yaml:2: sources.s.provider must be one of stripe,',
    ],
    [
      'schedules:\n  s: { everySeconds: 90, event: {} }',
      'm.yaml:2: schedules.s needs the field "topic".',
    ],
    [
      hook('{ oauth2: { clientSecret: abc } }'),
      'm.yaml:5: subscriptions.s.webhook.oauth2.clientSecret is a secret.',
    ],
    [
      hook('{ clientCertificate: { key: abc } }'),
      'm.yaml:5: subscriptions.s.webhook.clientCertificate.key is a secret.',
    ],
    [hook('{ secret: whsec_abc }'), 'm.yaml:5: subscriptions.s.webhook.secret is a secret.'],
    [
      hook('{ secret: "${S}" }'),
      'm.yaml:5: subscriptions.s.webhook.secret needs the environment variable S',
    ],
    [
      hook('{ url: "${S:-x}" }'),
      'm.yaml:5: subscriptions.s.webhook.url has a ${ without a variable',
    ],
  ])('is refused in one sentence: %j', async (text, sentence) => {
    const { kind, message } = await parse(text).catch((error) => error);
    expect(kind).toBe('usage');
    expect(message.replace('\nNothing was changed.', '').split('\n')).toEqual([
      expect.stringContaining(sentence),
    ]);
  });

  it('has all its faults listed, by line', async () => {
    await expect(parse('topics:\n  a: 1\n  b: { x: 1 }\nowns: 1')).rejects.toThrow(
      /:2: .*\n.*:3: .*\n.*:4: /,
    );
  });
});

describe('millrace apply', () => {
  const apply = (line: string, answer: (init: RequestInit) => Response) => {
    const fetch: Host['fetch'] = async (_, init) => answer(init);
    const stdin = Readable.from([hook('{ url: "https://example.com/${TOKEN}" }')]);
    return startCommand(line, { stdin, fetch, env: { TOKEN: 'new-secret' } }).ended;
  };
  const stored = (token: string, headers: Record<string, string> = { etag: 'W/"1"' }) =>
    Response.json({ id: 's', webhook: { url: `https://example.com/${token}` } }, { headers });

  it.each(['apply -f -', 'apply -f - --dry-run --json'])(
    'prints neither the old nor the new secret: %s',
    async (line) => {
      const tags: unknown[] = [];
      const { code, stdout } = await apply(line, ({ method, headers }) => {
        if (method === 'GET') return stored('old-secret');
        tags.push(new Headers(headers).get('if-match'));
        return stored('new-secret', { etag: '"2"' });
      });
      expect([code, new Set(tags)]).toEqual([0, new Set(['"1"'])]);
      expect(stdout).toContain('webhook.url');
      expect(stdout).not.toContain('secret');
    },
  );

  it.each([400, 403])('prints no secret that a %i quotes', async (status) => {
    const problem = { code: 'A.B', detail: 'Not https://example.com/new-secret.' };
    const { stderr } = await apply('apply -f -', ({ method }) =>
      method === 'GET' ? stored('old') : Response.json(problem, { status }),
    );
    expect(stderr).toContain('Not https://example.com/${TOKEN}.');
  });

  it('does not write without an ETag', async () => {
    expect(await apply('apply -f -', () => stored('old', {}))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('no ETag'),
    });
  });
});
