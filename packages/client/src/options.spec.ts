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
  const mail = millrace.queue('mail');

  it.each<[string, () => unknown]>([
    ['"baseUrl" is unknown', () => new Millrace({ baseUrl: 'http://other' } as never)],
    ['without /v1', () => new Millrace({ url: 'http://other/v1/' })],
    ['as an object', () => millrace.tail('t', (() => {}) as never)],
    ['"until" is unknown', () => millrace.tail('t', { until: 'latest' } as never)],
    ['"table" is unknown', () => outbox(pool, millrace, { table: 't' } as never)],
    ['"days" is unknown', () => inbox(pool, { days: 1 } as never)],
    ['"limit" is unknown', () => expressWebhook('', () => {}, { limit: 1 } as never)],
    ['"prefix" is unknown', () => fastifyWebhook('', () => {}, { prefix: '/' } as never)],
    ['"tolerance" is unknown', () => verifyWebhook('', '', {}, { tolerance: 1 } as never)],
  ])('is thrown with: %s', (text, call) => {
    expect(call).toThrow(text);
  });

  it.each<[string, () => unknown]>([
    ['"concurency" is unknown', () => millrace.work('q', () => {}, { concurency: 5 } as never)],
    ['Set timeoutSeconds', () => millrace.work('q', () => {}, { timeoutSeconds: 0 })],
    ['"key" is unknown', () => millrace.publish('t', {}, { key: 'k' } as never)],
    ['options of schedule', () => millrace.publish('t', { publishAt: '' } as never)],
    ['fields of the event', () => millrace.publish('t', {}, { delaySeconds: 5 } as never)],
    ['Pass a topic and an event', () => millrace.publish({} as never, undefined as never)],
    ['"key" must be a string', () => millrace.publish('t', { key: 42 as never })],
    [
      'call schedule()',
      () => Reflect.apply(box.add.bind(box), box, [tx, 't', {}, { delaySeconds: 60 }]),
    ],
    ['"pollMs" is unknown', () => box.relay({ pollMs: 1 } as never)],
    ['"tennant" is unknown', () => box.cancel(tx, 't', 'id', { tennant: 'a' } as never)],
    ['"json" is unknown', () => millrace.request('GET', '/v1/topics', { json: 1 } as never)],
    ['"full" is unknown', () => millrace.topics.get('t', { full: true } as never)],
    ['too many', () => Reflect.apply(millrace.topics.delete, null, ['t', {}, { dryRun: true }])],
    ['"at" is unknown', () => millrace.schedule('t', {}, { at: 1 } as never)],
    ['"ms" is unknown', () => millrace.waitFor({} as never, { ms: 1 } as never)],
    ['"every" is unknown', () => millrace.waitUntilEmpty('q', { every: 1 } as never)],
    ['"from" is unknown', () => millrace.subscribe('s', () => {}, { from: 1 } as never)],
    ['"topic" is unknown', () => mail.work(() => {}, { topic: 't' } as never)],
    ["the job's type", () => mail.add({} as never, {})],
    ['a number of seconds', () => box.addJob(tx, mail, 'a', {}, { delaySeconds: NaN })],
    ['Pass an id', () => mail.get(undefined as never)],
    ['Pass an id', () => mail.retry(undefined as never)],
    ['"ttl" is unknown', () => mail.result('id', { ttl: 1 } as never)],
    ['MILLRACE_API_KEY', () => millrace.publish('t', {})],
  ])('rejects the promise with: %s', async (text, call) => {
    await expect(call()).rejects.toThrow(text);
  });
});
