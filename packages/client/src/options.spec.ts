import { Millrace } from './millrace.js';

describe('a mistake in a call', () => {
  const problem = { code: 'AUTH.KEY_MISSING', detail: 'The API key is missing.' };
  const millrace = new Millrace({
    apiKey: '',
    fetch: async () => Response.json(problem, { status: 401 }),
  });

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
    ['MILLRACE_API_KEY', () => millrace.publish('t', {})],
  ])('is reported with: %s', async (text, call) => {
    await expect(async () => call()).rejects.toThrow(text);
  });
});
