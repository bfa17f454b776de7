import { fstatSync } from 'node:fs';
import { isJournal } from './journal.js';

describe('the journal', () => {
  it('is only the stream that systemd names', () => {
    const { dev, ino } = fstatSync(1, { bigint: true });
    expect(isJournal(1, { JOURNAL_STREAM: `${dev}:${ino}` })).toBe(true);
    expect(isJournal(1, { JOURNAL_STREAM: `${dev}:${ino + 1n}` })).toBe(false);
    expect(isJournal(1, {})).toBe(false);
  });
});
