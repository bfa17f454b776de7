/**
 * Verifies AWS Signature Version 4 for a POST without a query:
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
import { createHmac, hash, timingSafeEqual } from 'node:crypto';

import { SqsError } from './sqs.errors.js';

const AUTHORIZATION =
  /^AWS4-HMAC-SHA256 +Credential=([^/,\s]{1,128})\/((\d{8})\/([\w-]{1,64})\/([\w-]{1,64})\/aws4_request), *SignedHeaders=([^,\s]+), *Signature=([0-9a-f]{64})$/;
const TIME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
const WINDOW_MS = 15 * 60_000;
/** Without the target, a signed request could be repeated as another action. */
const MUST_BE_SIGNED = ['host', 'x-amz-target'];

/** The values of each header, by its name in lower case. */
export type RequestHeaders = Readonly<Record<string, readonly string[] | undefined>>;

/** A signature that is well-formed and recent, but not verified. */
export interface Signature {
  readonly accessKeyId: string;
  readonly region: string;
  /** `20261224/us-east-1/sqs/aws4_request` */
  readonly scope: string;
  /** `20261224T100000Z` */
  readonly time: string;
  /** The canonical request, up to the hash of the body. */
  readonly head: string;
  readonly value: Buffer;
}

const incomplete = (message: string) => new SqsError('IncompleteSignatureException', message);
const mismatch = (message: string) => new SqsError('InvalidSignatureException', message);

/**
 * Reads the signature in a request's headers.
 * @param path as it was sent; a queue's URL has no characters that need escapes
 * @param now Unix milliseconds
 * @throws SqsError if it is missing, malformed, or more than 15 minutes from now
 */
export function readSignature(path: string, headers: RequestHeaders, now: number): Signature {
  const authorization = headers['authorization']?.[0];
  if (authorization === undefined)
    throw new SqsError(
      'MissingAuthenticationTokenException',
      'Request is missing Authentication Token',
    );
  const parts = AUTHORIZATION.exec(authorization);
  if (parts === null) throw incomplete('The Authorization header is no Signature Version 4.');
  const [, accessKeyId = '', scope = '', day = '', region = '', service, list = '', value = ''] =
    parts;
  const names = list.split(';');
  if (!MUST_BE_SIGNED.every((name) => names.includes(name)) || new Set(names).size < names.length)
    throw incomplete('SignedHeaders must contain host and x-amz-target, and no header twice.');
  const time = headers['x-amz-date']?.[0] ?? '';
  const signedAt = TIME.test(time) ? Date.parse(time.replace(TIME, '$1-$2-$3T$4:$5:$6Z')) : NaN;
  if (Number.isNaN(signedAt)) throw incomplete('X-Amz-Date must be a time like 20261224T100000Z.');
  if (service !== 'sqs' || !time.startsWith(day))
    throw mismatch("The credential must be scoped to the service 'sqs' and the day of X-Amz-Date.");
  if (Math.abs(now - signedAt) > WINDOW_MS) {
    const fault = signedAt < now ? 'expired' : 'not yet current';
    throw mismatch(
      `Signature ${fault}: ${time} is more than 15 min. from ${new Date(now).toISOString()}.`,
    );
  }
  const lines = names.map((name) => {
    const values = Object.hasOwn(headers, name) ? headers[name]! : [];
    return `${name}:${values.join(',').replaceAll(/[ \t]+/g, ' ')}\n`;
  });
  const head = `POST\n${path}\n\n${lines.join('')}\n${list}\n`;
  return { accessKeyId, region, scope, time, head, value: Buffer.from(value, 'hex') };
}

const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/** The key that signs all requests of one scope. */
export const signingKeyOf = (secretAccessKey: string, scope: string): Buffer =>
  scope.split('/').reduce<Buffer>(hmac, Buffer.from(`AWS4${secretAccessKey}`));

/** Compares in constant time. @throws SqsError if the key has not signed this request */
export function verifySignature(
  { scope, time, head, value }: Signature,
  signingKey: Buffer,
  body: Buffer,
): void {
  const request = hash('sha256', head + hash('sha256', body));
  if (!timingSafeEqual(value, hmac(signingKey, `AWS4-HMAC-SHA256\n${time}\n${scope}\n${request}`)))
    throw mismatch(
      'The signature does not match. Check the secret access key, and that no proxy changes the Host header or the path.',
    );
}
