import { AwsV4Signer } from 'aws4fetch';

import { readSignature, signingKeyOf, verifySignature } from './signature.js';
import { orRefusal } from './sqs.errors.js';

const SIGNED_AT = Date.parse('2026-12-24T23:59:00Z');
const TARGET = { 'x-amz-target': 'AmazonSQS.ListQueues' };

interface Case {
  readonly signer?: {
    url?: string;
    service?: string;
    secretAccessKey?: string;
    headers?: Record<string, string>;
  };
  /** Changes after the signing. */
  readonly headers?: Record<string, string>;
  readonly path?: string;
  readonly body?: string;
  readonly ageMs?: number;
}

/** Verifies a request that another library has signed. @returns the code of the error */
async function verify({
  signer,
  headers,
  path = '/',
  body = '{}',
  ageMs = 0,
}: Case): Promise<string> {
  const signed = await new AwsV4Signer({
    url: 'http://localhost:8080/',
    body: '{}',
    headers: { ...TARGET, 'x-note': 'two  spaces' },
    accessKeyId: 'workers',
    secretAccessKey: 'secret',
    service: 'sqs',
    region: 'eu-west-1',
    datetime: '20261224T235900Z',
    ...signer,
  }).sign();
  const sent = { host: 'localhost:8080', ...Object.fromEntries(signed.headers), ...headers };
  const lists = Object.fromEntries(Object.entries(sent).map(([name, value]) => [name, [value]]));
  return orRefusal(() => {
    const signature = readSignature(path, lists, SIGNED_AT + ageMs);
    verifySignature(signature, signingKeyOf('secret', signature.scope), Buffer.from(body));
    return { code: 'ok' };
  }).code;
}

describe('a signature', () => {
  it.each<[string, Case, string]>([
    ['15 minutes old', { ageMs: 900_000 }, 'ok'],
    ['older', { ageMs: 900_001 }, 'SignatureDoesNotMatch'],
    ['from the future', { ageMs: -900_001 }, 'SignatureDoesNotMatch'],
    ['with another secret', { signer: { secretAccessKey: 'other' } }, 'SignatureDoesNotMatch'],
    ['for another service', { signer: { service: 'sns' } }, 'SignatureDoesNotMatch'],
    ["for a queue's URL", { signer: { url: 'http://localhost:8080/0/a' }, path: '/0/a' }, 'ok'],
    ['for another path', { path: '/0/a' }, 'SignatureDoesNotMatch'],
    ['for another body', { body: '{ }' }, 'SignatureDoesNotMatch'],
    ['for another host', { headers: { host: 'other' } }, 'SignatureDoesNotMatch'],
    [
      'for another time',
      { headers: { 'x-amz-date': '20261224T235901Z' } },
      'SignatureDoesNotMatch',
    ],
    [
      'for another action',
      { headers: { 'x-amz-target': 'AmazonSQS.PurgeQueue' } },
      'SignatureDoesNotMatch',
    ],
    ['without the action', { signer: { headers: {} }, headers: TARGET }, 'IncompleteSignature'],
    ['without a time', { headers: { 'x-amz-date': '20261224T999999Z' } }, 'IncompleteSignature'],
    ['of another kind', { headers: { authorization: 'Bearer key' } }, 'IncompleteSignature'],
  ])('%s', async (_, request, expected) => {
    expect(await verify(request)).toBe(expected);
  });
});
