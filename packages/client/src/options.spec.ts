import { inbox } from './inbox.js';
import { Millrace } from './millrace.js';
import { outbox } from './outbox.js';
import { expressWebhook, fastifyWebhook, verifyWebhook } from './webhooks.js';

describe('a mistake in a call', () => {
  const problem = { code: 'AUTH.KEY_MISSING', detail: 'The API key is missing.' };
  const millrace = new Millrace({
    apiKey: '',
    fetch: async () => Response.json(problem, { status: 401 }),
  });
  const [pool, tx] = [{ query: async () => [] }, { query: async () => [] }];
  const box = outbox(pool, millrace);

  it.each<[string, () => unknown]>([
    ['"baseUrl" is unknown', () => new Millrace({ baseUrl: 'http://other' } as never)],
    ['without /v1', () => new Millrace({ url: 'http://other/v1/' })],
    ['"concurency" is unknown', () => millrace.work('q', () => {}, { concurency: 5 } as never)],
    ['Set timeoutSeconds', () => millrace.work('q', () => {}, { timeoutSeconds: 0 })],
    ['as an object', () => millrace.tail('t', (() => {}) as never)],
    ['"until" is unknown', () => millrace.tail('t', { until: 'latest' } as never)],
    ['"key" is unknown', () => millrace.publish('t', {}, { key: 'k' } as never)],
    ['an option of schedule', () => millrace.publish('t', { delaySeconds: 5 } as never)],
    ['Pass a topic and an event', () => millrace.publish({} as never, undefined as never)],
    ['"key" must be a string', () => millrace.publish('t', { key: 42 as never })],
    [
      'call schedule()',
      () => Reflect.apply(box.add.bind(box), box, [tx, 't', {}, { delaySeconds: 60 }]),
    ],
    ['"table" is unknown', () => outbox(pool, millrace, { table: 't' } as never)],
    ['"pollMs" is unknown', () => box.relay({ pollMs: 1 } as never)],
    ['"tennant" is unknown', () => box.cancel(tx, 't', 'id', { tennant: 'a' } as never)],
    ['"days" is unknown', () => inbox(pool, { days: 1 } as never)],
    ['"json" is unknown', () => millrace.request('GET', '/v1/topics', { json: 1 } as never)],
    ['"full" is unknown', () => millrace.topics.get('t', { full: true } as never)],
    ['too many', () => Reflect.apply(millrace.topics.delete, null, ['t', {}, { dryRun: true }])],
    ['"limit" is unknown', () => expressWebhook('', () => {}, { limit: 1 } as never)],
    ['"prefix" is unknown', () => fastifyWebhook('', () => {}, { prefix: '/' } as never)],
    ['"tolerance" is unknown', () => verifyWebhook('', '', {}, { tolerance: 1 } as never)],
    ['MILLRACE_API_KEY', () => millrace.publish('t', {})],
  ])('is reported with: %s', async (text, call) => {
    await expect(async () => call()).rejects.toThrow(text);
  });
});
