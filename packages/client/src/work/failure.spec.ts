import { settlementFor } from './failure.js';
import { RejectMessage, RetryMessage, SnoozeMessage } from './handler.js';

describe('the reason of a failure', () => {
  it('ends with the innermost cause and its code, however long the messages are', () => {
    const cause = Object.assign(new RangeError(`${'sql '.repeat(500)}- no price`), { code: 'E1' });
    const { reason } = settlementFor(
      [1, 2, 3].reduce((inner: Error) => new Error('x'.repeat(900), { cause: inner }), cause),
    ) as { reason: string };
    expect(reason).toMatch(/^(x+; caused by: ){3}RangeError \[E1\]: sql .*- no price$/);
    expect(reason.length).toBeLessThanOrEqual(1_000);
  });

  it('has the status beside the code', () => {
    const error = Object.assign(new RangeError('No.'), { code: 'REFUSED', status: 429 });
    expect(settlementFor(error)).toMatchObject({ reason: 'RangeError [REFUSED-429]: No.' });
  });

  it("names each invalid field of Nest's ValidationPipe", () => {
    const response = { message: ['total must be a number', 'id must be a string'] };
    expect(settlementFor(Object.assign(new Error('Bad Request'), { response }))).toMatchObject({
      reason: 'Bad Request; caused by: total must be a number; id must be a string',
    });
    const constraints = { min: 'cents must not be less than 1', isInt: 'cents must be an integer' };
    const rejected = [{ property: 'order', children: [{ property: 'cents', constraints }] }];
    expect(settlementFor(rejected)).toMatchObject({
      reason: Object.values(constraints).join('; '),
    });
  });

  it('can have a symbol as its code', () => {
    const error = Object.assign(new Error('No.'), { code: Symbol('BUSY') });
    expect(settlementFor(error)).toMatchObject({ reason: 'Error [Symbol(BUSY)]: No.' });
  });
});

describe('the stack of a failure', () => {
  it('has frames of the error and of its causes, however long their messages are', () => {
    const cause = new RangeError('long\n'.repeat(5_000));
    cause.cause = cause;
    const { stack } = settlementFor(new TypeError('outer', { cause })) as { stack: string };
    const parts = stack.split('\nCaused by: RangeError: long');
    expect(parts).toEqual(Array(4).fill(expect.stringMatching(/failure\.spec\.ts:\d+/)));
    expect(stack.length).toBeLessThanOrEqual(4_000);
  });
});

it('takes a snooze whose computed delay has passed as one of no time', () => {
  expect(settlementFor(new SnoozeMessage(-1.5))).toEqual({ verb: 'release', delaySeconds: 0 });
});

describe('a verdict that middleware has wrapped', () => {
  const wrapped = (error: Error) =>
    [1, 2, 3, 4, 5].reduce((cause: Error) => new Error('Job failed', { cause }), error);

  it.each([
    [new SnoozeMessage(7), { verb: 'release', delaySeconds: 7 }],
    [new RetryMessage(7), { verb: 'nack', delaySeconds: 7 }],
    [new RejectMessage('No.'), { verb: 'reject' }],
    [new RejectMessage('No.', { cause: new SnoozeMessage(7) }), { verb: 'reject' }],
    [new AggregateError([new RejectMessage('No.')]), { verb: 'reject' }],
  ])('still counts: %s', (error, settlement) => {
    expect(settlementFor(wrapped(error))).toMatchObject(settlement);
  });

  it('does not hide another failure beside it', () => {
    const both = new AggregateError([new SnoozeMessage(7), new Error('Down.')]);
    expect(settlementFor(both).verb).toBe('nack');
  });

  it('is not looked for in a cycle for ever', () => {
    const error = new Error('Again.');
    expect(settlementFor(Object.assign(error, { cause: error })).verb).toBe('nack');
  });
});
