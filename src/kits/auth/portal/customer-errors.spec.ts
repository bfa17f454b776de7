import { errorClass, type ErrorKind } from '#lib/errors/millrace-error.js';
import { errorForCustomer } from './customer-errors.js';
import { failureView } from './failure.dto.js';

const TEXT = 'Kafka lacks offset 493. Set MILLRACE_X.';

describe('a customer', () => {
  it.each<[string, ErrorKind, string]>([
    ['EVENTS.NOT_FOUND', 'not-found', 'EVENTS.NOT_FOUND'],
    ['LOG.UNAVAILABLE', 'unavailable', 'PORTAL.UNAVAILABLE'],
    ['FUTURE.ERROR', 'invalid', 'PORTAL.REFUSED'],
  ])('gets neither the text nor the details of %s', (code, kind, shownCode) => {
    const shown = errorForCustomer(new (errorClass(code, kind))(TEXT, { offset: 493 }));
    expect([shown.code, shown.details]).toEqual([shownCode, {}]);
    expect(shown.message).not.toContain('493');
  });

  it('gets no stored text of a failure, unless its endpoint has sent it', () => {
    const fault = { code: 'WEBHOOKS.PROXY_FAILED', message: TEXT, answer: TEXT };
    expect(JSON.stringify(failureView(fault))).not.toContain('493');
  });
});
