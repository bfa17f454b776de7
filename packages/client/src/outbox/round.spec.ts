import { MillraceError } from '../errors.js';
import { publishRound } from './round.js';
import { REFUSED } from './sql.js';

it.each([
  ['INGEST.SCHEMA_MISMATCH', { status: 400 }, true],
  ['INGEST.EVENT_TOO_LARGE', { status: 413 }, true],
  ['CLIENT.EVENT_INVALID', {}, true],
  ['LOG.UNAVAILABLE', { status: 503, transient: true }, false],
  ['INGEST.TENANT_RATE_EXCEEDED', { status: 429, transient: true }, false],
  ['INGEST.SCHEMA_UNUSABLE', { status: 500 }, false],
  ['AUTH.KEY_INVALID', { status: 401 }, false],
  ['CLIENT.UNEXPECTED_RESPONSE', { status: 403 }, false],
  ['CLIENT.BUFFER_FULL', {}, false],
])('tells whether %s with %j is a lasting refusal: %s', async (code, facts, isRefused) => {
  const row = { position: '1', topic: 'a', key: null, event: '{"id":"1"}', added: '0' };
  const send = () => Promise.reject(new MillraceError(code, 'No.', facts));
  const { failed } = await publishRound(send, [row], new Map(), 1e6, new AbortController().signal);
  expect(failed.map(({ reason }) => reason.startsWith(REFUSED))).toEqual([isRefused]);
});
