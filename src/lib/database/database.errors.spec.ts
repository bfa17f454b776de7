import { AssertionError } from 'node:assert';
import { QueryFailedError } from 'typeorm';
import { DatabaseUnavailable, translateDatabaseError } from './database.errors.js';

const withCode = (message: string, code: string, more: object = {}) =>
  Object.assign(new Error(message), { code, ...more });

describe('errors of Postgres', () => {
  it.each([
    ['a refused connection', withCode('refused', 'ECONNREFUSED', { syscall: 'connect' })],
    ['a reset connection', withCode('reset', 'ECONNRESET', { syscall: 'read' })],
    [
      'several refused addresses',
      new AggregateError([withCode('', 'ECONNREFUSED', { syscall: 'connect' })]),
    ],
    ['a session ended by an administrator', withCode('terminating', '57P01')],
    ['a startup of the server', withCode('the database system is starting up', '57P03')],
    ['a statement timeout', withCode('canceling statement', '57014')],
    ['too many connections', withCode('sorry, too many clients already', '53300')],
    ['a lost connection', new Error('Connection terminated unexpectedly')],
    ['a timeout of connecting', new Error('Connection terminated due to connection timeout')],
    ['a full pooler, with TLS', new Error('There was an error establishing an SSL connection')],
    [
      'a connection that ends before its handshake',
      withCode(
        'Client network socket disconnected before secure TLS connection was established',
        'ECONNRESET',
      ),
    ],
    ['a server that Pgpool-II has lost', withCode('unable to read data from DB node 0', 'XX000')],
    ['one that it cannot reach', withCode('failed to create a backend 0 connection', 'XX000')],
    ['a session that it has ended', withCode('unable to read data', '57000')],
    ['a timeout of a frozen server', new Error('Query read timeout')],
    [
      'an error that TypeORM has wrapped',
      new QueryFailedError('SELECT 1', [], withCode('x', '57P01')),
    ],
  ])('mean that the database is unavailable: %s', (_, error) => {
    const translated = translateDatabaseError(error);
    expect(translated).toBeInstanceOf(DatabaseUnavailable);
    expect(translated).toMatchObject({ kind: 'unavailable', retryAfterSeconds: 1, cause: error });
  });

  it.each([
    ['a duplicate', new QueryFailedError('INSERT', [], withCode('duplicate', '23505'))],
    ['invalid SQL', withCode('syntax error', '42601')],
    ['an internal error', withCode('cache lookup failed for type 0', 'XX000')],
    ['a missing file', withCode('no such file', 'ENOENT')],
    ['a bug', new AssertionError({ message: 'wrong' })],
    ['an error that is already translated', new DatabaseUnavailable()],
    ['a thrown string', 'text'],
  ])('stay unchanged: %s', (_, error) => {
    expect(translateDatabaseError(error)).toBe(error);
  });
});
