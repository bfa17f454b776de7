import type { Subscription } from '../../queries';
import { bodyOf, newDraft, repeatedHeader, settingsOf } from './draft';
import { valueOf, type Texts } from './setting';

const stored = {
  filter: { exact: { type: 'a', source: 'b' } },
  transform: { omit: ['a'], body: { old: 1 } },
  recordHeaders: [],
  webhook: {
    url: 'https://example.com',
    timeoutSeconds: 15,
    retry: { backoffSeconds: [5], jitter: 0.1 },
    batch: { maxEvents: 10 },
    headers: { kept: 'a', gone: 'b' },
  },
} as unknown as Subscription;

describe('the request of a draft', () => {
  it.each<[Texts, object]>([
    [{}, {}],
    [{ filter: '{"exact":{"type":"a","source":"b"}}', 'webhook.timeoutSeconds': '15 ' }, {}],
    [{ 'webhook.retry.jitter': '0' }, { webhook: { retry: { jitter: 0 } } }],
    [{ 'webhook.timeoutSeconds': '' }, { webhook: { timeoutSeconds: null } }],
    [{ 'webhook.timeoutSeconds': '5s' }, { webhook: { timeoutSeconds: '5s' } }],
    [{ 'webhook.retry.backoffSeconds': 'none' }, { webhook: { retry: { backoffSeconds: [] } } }],
    [{ 'webhook.batch': '', 'webhook.batch.maxEvents': '5' }, { webhook: { batch: null } }],
    [{ transform: '{"body":{"a":null}}' }, { transform: { omit: null, body: { a: null } } }],
    [{ transform: '{"omit":["b"]}' }, { transform: { omit: ['b'], body: null } }],
    [{ filter: '' }, { filter: null }],
    [{ filter: '{"exact":' }, { filter: '{"exact":' }],
    [{ filter: '{"exact":{"type":"a"}}' }, { filter: { exact: { type: 'a', source: null } } }],
    [
      { filter: '{"data":{"exact":{"a":null}}}' },
      { filter: { exact: null, all: [{ data: { exact: { a: null } } }] } },
    ],
  ])('for the edits %j is the patch %j', (edits, patch) => {
    expect(bodyOf(newDraft('webhook', edits), stored)).toEqual(patch);
  });

  it('asks for raw bytes, and stops asking', () => {
    const patch = (text: string, raw: boolean) =>
      bodyOf(newDraft('stream', { raw: text }), { raw } as Subscription);
    expect([patch('true', false), patch('true', true), patch('', true)]).toEqual([
      { raw: true },
      {},
      { raw: null },
    ]);
  });

  it('removes the limit of deliveries only for the word, not for an empty field', () => {
    const typed = (text: string) => newDraft('queue', { 'queue.retry.maxAttempts': text });
    const sent = (text: string, maxAttempts: number | null) =>
      JSON.stringify(bodyOf(typed(text), { queue: { retry: { maxAttempts } } } as Subscription));
    expect(sent('unlimited', 10)).toBe('{"queue":{"retry":{"maxAttempts":null}}}');
    expect(sent('', 10)).toBe('{}');
    expect(sent('', null)).toBe('{"queue":{"retry":{"maxAttempts":10}}}');
    expect(sent('unlimited', null)).toBe('{}');
    expect(bodyOf(typed(''))).toEqual({ kind: 'queue' });
  });

  it.each(['queue', 'webhook', 'batch'] as const)('sends each emptied number of a %s', (kind) => {
    const numbers = settingsOf(kind).filter(({ type }) => type === 'number' || type === 'limit');
    expect(numbers.map((setting) => valueOf(setting, ''))).not.toContain(undefined);
  });

  it('keeps a header whose field is empty, and detects one that is added again', () => {
    const storedHeaders = new Map(Object.entries({ kept: '', gone: null }));
    const draft = { ...newDraft('webhook'), storedHeaders };
    expect(bodyOf(draft, stored)).toEqual({ webhook: { headers: { gone: null } } });
    const adding = (name: string) =>
      repeatedHeader({ ...draft, addedHeaders: [{ name, value: 'c' }] }, stored);
    expect([adding('Kept'), adding('Gone')]).toEqual(['kept', undefined]);
  });

  it('keeps a hidden secret, and replaces the parameters of a token request', () => {
    const oauth2 = { clientId: 'a', clientSecret: '[hidden]', parameters: { old: '1' } };
    const patch = (edits: Texts) =>
      bodyOf(newDraft('webhook', edits), { webhook: { oauth2 } } as unknown as Subscription);
    expect(patch({ 'webhook.oauth2.clientSecret': '' })).toEqual({});
    expect(patch({ 'webhook.oauth2.parameters': '{"new":"2"}' })).toEqual({
      webhook: { oauth2: { parameters: { old: null, new: '2' } } },
    });
    expect(patch({ 'webhook.oauth2': '', 'webhook.oauth2.clientId': 'b' })).toEqual({
      webhook: { oauth2: null },
    });
  });

  it('confirms all tenants only for a subscription without a tenant', () => {
    const draft = newDraft('stream', { allTenants: 'true' });
    expect(bodyOf(draft, { tenant: null } as Subscription)).toEqual({ allTenants: true });
    expect(bodyOf(draft, { tenant: 'acme' } as Subscription)).toEqual({});
    expect(bodyOf(newDraft('stream', { allTenants: 'true', tenant: 'acme' }))).toEqual({
      kind: 'stream',
      tenant: 'acme',
    });
  });

  it('leaves out input that no longer applies', () => {
    const draft = newDraft('batch', {
      start: 'offsets',
      'start.time': '2026-01-01T00:00',
      'start.offsets': '{"0":4}',
      'webhook.url': 'https://example.com',
      'batch.files.url': 'file:lake',
      'batch.files.s3.accessKeyId': 'key',
    });
    expect(bodyOf(draft)).toEqual({
      kind: 'batch',
      start: { offsets: { 0: 4 } },
      batch: { files: { url: 'file:lake' } },
    });
  });
});
