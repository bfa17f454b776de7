import { causeOf, connectionLostText } from './batch-response.js';
import { confidentialParts, confidentialTexts, withoutTexts } from './hidden-values.js';

describe("a receiver's answer", () => {
  const texts = confidentialTexts({ authorization: 'Bearer s3cret-token', 'x-version': '1' });

  it.each([
    ['{"authorization":"Bearer s3cret-token"}', '{"authorization":"[hidden]"}'],
    ['401: s3cret-token is no Bearer token', '401: [hidden] is no Bearer token'],
    ['cut at s3cret-tok', 'cut at [hidden]'],
  ])('%s is shown as %s', (given, shown) => {
    const fault = { code: 'WEBHOOKS.STATUS', status: 401, message: given, answer: given };
    expect(withoutTexts(fault, texts)).toEqual({ ...fault, message: shown, answer: shown });
  });

  it.each([
    ['Cannot POST /services/T0kenT0ken', 'Cannot POST [hidden]'],
    ['to https://b.example/services/T0kenT0ken?sig=abc%2Fdef', 'to https://b.example[hidden]'],
    ['No services have T0kenT0ken or abc/def', 'No services have [hidden] or [hidden]'],
    ['/login?next=%2Fservices%2FT0kenT0ken%3Fsig%3Dabc%252Fdef', '/login?next=[hidden]'],
  ])('%s does not repeat the URL', (answer, shown) => {
    const parts = confidentialParts('https://a.example/services/T0kenT0ken?sig=abc%2Fdef');
    expect(withoutTexts({ code: '', message: '', answer }, parts).answer).toBe(shown);
  });

  it('keeps its cause if a header has a word of the message', () => {
    const lost = { code: 'WEBHOOKS.CONNECTION_FAILED', message: `${connectionLostText} (EPIPE).` };
    expect(causeOf(withoutTexts(lost, confidentialTexts({ 'x-role': 'receiver' })))).toBe('events');
  });

  it('does not grow if a value looks like the replacement', () => {
    const hostile = confidentialTexts({ 'x-words': `${'hidden '.repeat(1_000)}[hidde idden]` });
    const fault = { code: 'WEBHOOKS.STATUS', message: '', answer: 'a hidden, b hidden.' };
    expect(withoutTexts(fault, hostile).answer).toBe('a [hidden], b [hidden].');
  });
});
