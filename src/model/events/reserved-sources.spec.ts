import { AttributeReserved, requireUnreserved } from './reserved-sources.js';

const check =
  (source: string, extensions = {}) =>
  () =>
    requireUnreserved({ source, extensions }, '/schedules/own');

describe('a publisher', () => {
  it.each(['/sources/stripe', '/schedules/own-2', '/millrace/activity', '/sqs/celery'])(
    'may not set the source %s',
    (source) => {
      expect(check(source)).toThrow(AttributeReserved);
    },
  );

  it.each(['/schedules/own', '/sources-of-funds', '/shop/sources/1', '/topics/orders'])(
    'may set the source %s',
    (source) => {
      expect(check(source, { millracetombstone: true })).not.toThrow();
    },
  );

  it.each([
    'deadlettersource',
    'deadletterdeliveries',
    'millracedecodeerror',
    'sqsdeduplicationid',
  ])('may not set the extension %s', (name) => {
    expect(check('/shop', { [name]: 0 })).toThrow(AttributeReserved);
  });
});
