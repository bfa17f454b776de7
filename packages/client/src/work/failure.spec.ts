import { settlementFor } from './failure.js';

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
