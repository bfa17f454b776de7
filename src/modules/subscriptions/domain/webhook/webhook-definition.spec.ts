import * as fc from 'fast-check';

import { designWebhook, patchWebhook, type WebhookInput } from './webhook-definition.js';

const url = 'https://example.com/hook';

describe("a webhook's definition", () => {
  it('has the documented defaults', () => {
    const complete = {
      url,
      ordering: 'none',
      concurrency: null,
      maxPerSecond: null,
      batch: null,
      timeoutSeconds: 15,
      retry: {
        maxAttempts: 10,
        backoffSeconds: [5, 300, 1800, 7200, 18000, 36000, 50400, 72000, 86400],
        jitter: 0.1,
      },
      payload: 'standard',
      traceHeaders: null,
      showInPortal: false,
      perTenant: null,
      perKey: null,
      debounce: null,
      headers: {},
      oauth2: null,
      clientCertificate: null,
    };
    expect(designWebhook({ url })).toEqual(complete);
    const nothing = { ordering: null, concurrency: null, timeoutSeconds: null, retry: null };
    expect(designWebhook({ url, ...nothing, payload: null, headers: null })).toEqual(complete);
  });

  it('keeps all given values', () => {
    const said = {
      url,
      ordering: 'key',
      concurrency: 1,
      maxPerSecond: 0.5,
      timeoutSeconds: 60,
      retry: { maxAttempts: 3, backoffSeconds: [0, 604_800], jitter: 0 },
      payload: 'cloudevents-binary',
      traceHeaders: false,
      showInPortal: true,
      perTenant: { concurrency: 2, maxPerSecond: 0.5 },
      perKey: { concurrency: 1, maxPerSecond: null },
      debounce: { seconds: 0.5, maxSeconds: 60 },
      batch: null,
      headers: { 'x-a': 'b' },
      oauth2: null,
      clientCertificate: null,
    } as const;
    expect(designWebhook(said)).toEqual(said);
  });

  it.each(['perTenant', 'perKey', 'debounce'])('cannot have batches and %s', (name) => {
    expect(() => designWebhook({ url, batch: {}, [name]: { concurrency: 1, seconds: 1 } })).toThrow(
      name,
    );
  });

  it('can have no retries', () => {
    expect(designWebhook({ url, retry: { backoffSeconds: [] } }).retry.backoffSeconds).toEqual([]);
  });

  it('never contains the secret', () => {
    expect(designWebhook({ url, secret: 'whsec_x' })).not.toHaveProperty('secret');
  });

  it('cannot be missing', () => {
    expect(() => designWebhook(null)).toThrow(expect.objectContaining({ code: 'REQUEST.INVALID' }));
  });
});

describe('a merge patch of a webhook', () => {
  const present = designWebhook({ url, concurrency: 4, headers: { 'x-a': '1', 'x-b': '2' } });
  const patched = (patch: WebhookInput) => designWebhook(patchWebhook(present, patch)!);

  it('changes what it names, and nothing else', () => {
    expect(patched({ timeoutSeconds: 30 })).toEqual({ ...present, timeoutSeconds: 30 });
    expect(patched({ retry: { jitter: 1 } }).retry).toEqual({ ...present.retry, jitter: 1 });
    expect(patchWebhook(present, undefined)).toBe(present);
  });

  it('restores the default for null', () => {
    expect(patched({ concurrency: null })).toEqual({ ...present, concurrency: null });
    expect(patched({ headers: null }).headers).toEqual({});
  });

  it('removes the webhook for null, which no kind allows', () => {
    expect(patchWebhook(present, null)).toBeNull();
  });

  it('adds, changes and removes single headers, in any case', () => {
    const headers = { 'X-A': null, 'X-B': '3', 'X-C': '4' };
    expect(patched({ headers }).headers).toEqual({ 'x-b': '3', 'x-c': '4' });
  });

  it('that repeats the present definition changes nothing', async () => {
    const limits = fc.option(fc.integer({ min: 1, max: 256 }));
    const schedule = fc.array(fc.integer({ min: 0, max: 604_800 }), { maxLength: 32 });
    await fc.assert(
      fc.property(schedule, limits, (backoffSeconds, concurrency) => {
        const definition = designWebhook({
          url,
          concurrency,
          retry: { maxAttempts: backoffSeconds.length + 1, backoffSeconds },
        });
        expect(designWebhook(patchWebhook(definition, definition)!)).toEqual(definition);
        expect(designWebhook(definition)).toEqual(definition);
      }),
    );
  });
});
