import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { UnansweredRequests } from './unanswered-requests.js';

describe('requests without a reply', () => {
  afterEach(() => void jest.restoreAllMocks());

  it('are all counted, and logged once a minute for each contract and reason', () => {
    const warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => {});
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    const countUnanswered = jest.fn();
    const unanswered = new UnansweredRequests({ countUnanswered });
    unanswered.note('a', 'failed', 'first');
    unanswered.note('a', 'failed', 'second');
    unanswered.note('a', 'not-sent', 'third');
    now.mockReturnValue(60_000);
    unanswered.note('a', 'failed', 'fourth');
    expect(warn.mock.calls).toEqual([['a first'], ['a third'], ['a fourth']]);
    expect(countUnanswered).toHaveBeenCalledTimes(4);
  });
});
