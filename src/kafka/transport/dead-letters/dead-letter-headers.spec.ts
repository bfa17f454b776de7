import { recordAt } from '#kafka/client/testing/log-record.js';
import type { LogRecord } from '#model/log/log-record.js';
import { toConsumedRecord } from '../server/consumed-record.js';
import { recordHeaders } from '../wire/headers.js';
import { readDeadLetter, toDeadLetterHeaders } from './dead-letter-headers.js';

const given = recordAt(7, {
  timestamp: 2 ** 63,
  value: Buffer.from('{}'),
  headers: recordHeaders({ note: 'x', constructor: 'y' }),
});
const event = toConsumedRecord(given);
const headers = toDeadLetterHeaders(event, 'a.b.v1', { code: 'X.Y', message: 'No.' }, 5);

/** The dead letter with one header replaced, or removed if `text` is empty. */
const changed = (name: string, text: string): LogRecord => {
  const others = headers.filter((header) => header.name !== `millrace-dead-letter-${name}`);
  const own = text === '' ? {} : { [`millrace-dead-letter-${name}`]: text };
  return { ...given, headers: [...others, ...recordHeaders(own)] };
};

describe('a dead letter', () => {
  it('contains the original event and the reason of its failure', () => {
    const letter = readDeadLetter({ ...given, headers });
    expect(letter).toMatchObject({ contract: 'a.b.v1', errorCode: 'X.Y', attempts: 5 });
    expect(letter?.record).toEqual(event);
  });

  it.each([
    ['without an id', 'id', ''],
    ['with an id that Postgres rejects', 'id', 'dl_\0'],
    ['without a time', 'at', ''],
    ['with an invalid time', 'at', '1e99'],
    ['without a contract', 'contract', ''],
  ])('is ignored %s, because others may write to the topic as well', (_case, name, text) => {
    expect(readDeadLetter(changed(name, text))).toBeUndefined();
  });
});
