import { ArrayMaxSize, IsArray, IsString, validateSync } from 'class-validator';

import { validationFailure } from './validation-pipe.js';

class Body {
  @IsArray()
  @ArrayMaxSize(1)
  @IsString({ each: true })
  ack?: unknown;
}

describe('validationFailure', () => {
  it.each([
    ['a', 'ack must be an array'],
    [null, 'ack must be an array'],
    [undefined, 'ack is required.'],
    [['a', 'b'], 'ack must contain no more than 1 elements'],
  ])('says what is wrong with %j as a list', (ack, message) => {
    const errors = validateSync(Object.assign(new Body(), { ack }));
    expect(validationFailure(errors).message).toBe(message);
  });

  it.each([
    ['maxAttempts', true],
    ['defaultJobOptions', true],
    ['colour', false],
  ])('points from queue.%s to the retry settings: %s', (property, hints) => {
    const children = [{ property, constraints: { whitelistValidation: '' } }];
    const { message } = validationFailure([{ property: 'queue', children }]);
    expect(message.includes('retry.maxAttempts')).toBe(hints);
  });
});
