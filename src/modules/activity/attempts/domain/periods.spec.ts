import { isFull, outdated, type Period } from './periods.js';

const limits = { retentionSeconds: 140, maxBytes: 1_400 };
const at = (seconds: number): Date => new Date(seconds * 1000);
const period = (number: number, bytes: number): Period => ({
  number,
  bytes,
  openedAt: at(0),
  writtenAt: at(number),
});

describe('periods of the attempt log', () => {
  it('are full by age or by size, unless they are empty', () => {
    expect(isFull(period(1, 99), limits, at(9))).toBe(false);
    expect(isFull(period(1, 100), limits, at(9))).toBe(true);
    expect(isFull(period(1, 99), limits, at(10))).toBe(true);
    expect(isFull({ ...period(1, 99), writtenAt: null }, limits, at(999))).toBe(false);
  });

  it('are outdated when their newest attempt has expired', () => {
    expect(outdated([period(1, 1), period(2, 1)], limits, at(142))).toEqual([period(1, 1)]);
  });

  it('make room for the open period, oldest first', () => {
    const closed = [period(1, 1), period(2, 1), period(3, 700), period(4, 600)];
    expect(outdated(closed, limits, at(5))).toEqual(closed.slice(0, 2));
  });
});
