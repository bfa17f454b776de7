/** Verifies the signature of a text that a template describes. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { isTimestamp } from '#lib/time/timestamp.js';
import { bodyPayload } from './payload.js';
import {
  headerOf,
  refused,
  type InboundRequest,
  type Refused,
  type Verifier,
} from './reception.js';
import type { HmacAlgorithm, HmacSettings, ProviderOptions } from './source-settings.js';
import { piecesOf, placeOf } from './templates.js';

export const DIGEST_BYTES: Readonly<Record<HmacAlgorithm, number>> = {
  sha1: 20,
  sha256: 32,
  sha512: 64,
};
const DEFAULT_TOLERANCE_SECONDS = 300;
/** Enough for twenty signatures. */
const MAX_HEADER_LENGTH = 2_048;
/** As seconds this is the year 5138, as milliseconds 1973. */
const FIRST_MILLISECONDS = 1e11;

/** An algorithm for signatures. */
export interface SignatureMethod {
  readonly name: string;
  readonly isWellFormed: (signature: Buffer) => boolean;
  /** Prepares the keys once. The result takes a text's pieces and at least one signature. */
  readonly checker: (
    keys: readonly Buffer[],
  ) => (text: readonly Buffer[], signatures: readonly Buffer[]) => boolean;
}

/** How a provider signs. `idFrom` is the header of `{id}`. */
export interface SignatureScheme
  extends HmacSettings, Pick<ProviderOptions, 'idFrom' | 'toleranceSeconds'> {
  /** Default: the HMAC of `algorithm`. */
  readonly method?: SignatureMethod;
}

/** The refusal of a source without secrets. */
export const secretMissing = refused('secret-missing', 'The source has no secret yet.');

/** The refusal of a signature that no secret gives. */
export const mismatch = (advice: string): Refused =>
  refused('signature-mismatch', `No secret of the source gives this signature. ${advice}`);

/**
 * Whether a key gives one of the signatures, compared in constant time. It hashes the text once for
 * each key, however many signatures there are.
 * @param signatures each as long as the algorithm's digest
 */
export const isSignedBy = (
  keys: readonly Buffer[],
  algorithm: HmacAlgorithm,
  text: readonly Buffer[],
  signatures: readonly Buffer[],
): boolean =>
  keys.some((key) => {
    const hmac = createHmac(algorithm, key);
    for (const piece of text) hmac.update(piece);
    const digest = hmac.digest();
    return signatures.some((signature) => timingSafeEqual(signature, digest));
  });

const hmacMethod = (algorithm: HmacAlgorithm = 'sha256'): SignatureMethod => ({
  name: algorithm,
  isWellFormed: ({ length }) => length === DIGEST_BYTES[algorithm],
  checker: (keys) => (text, signatures) => isSignedBy(keys, algorithm, text, signatures),
});

/** Reads Unix seconds, Unix milliseconds or RFC 3339. NaN for anything else. */
function millisecondsOf(time: string): number {
  if (!/^\d{1,15}(?:\.\d{1,9})?$/.test(time)) return isTimestamp(time) ? Date.parse(time) : NaN;
  return Number(time) < FIRST_MILLISECONDS ? Number(time) * 1_000 : Number(time);
}

function checkTime(
  time: string,
  nowMs: number,
  toleranceSeconds = DEFAULT_TOLERANCE_SECONDS,
): Refused | undefined {
  const ageSeconds = Math.trunc((nowMs - millisecondsOf(time)) / 1_000);
  if (Math.abs(ageSeconds) <= toleranceSeconds) return undefined;
  if (Number.isNaN(ageSeconds))
    return refused('signature-malformed', 'The signature is right, but it has no valid time.');
  const distance = `${Math.abs(ageSeconds)} s ${ageSeconds > 0 ? 'behind' : 'ahead of'}`;
  return refused(
    'time-out-of-range',
    `The signature is right, but its time is ${distance} this server's clock; ` +
      `toleranceSeconds is ${toleranceSeconds}. Check the clock. It may also be a replay.`,
  );
}

const valuesAfter = (prefix: string, parts: readonly string[]): readonly string[] =>
  parts.filter((part) => part.startsWith(prefix)).map((part) => part.slice(prefix.length));

/** The usual separators, except those that a prefix contains, as `v1,` does. */
const separatorsBeside = (prefixes: string): RegExp =>
  new RegExp(`[\t${[' ', ',', ';'].filter((each) => !prefixes.includes(each)).join('')}]`);

const bytesOf = (header: string | undefined): Buffer | undefined =>
  header === undefined ? undefined : Buffer.from(header, 'latin1');

/**
 * The verifier of one scheme. It checks the time last, so that a refusal for the time proves the
 * secret right.
 * @param advice what the owner should check if no secret fits
 */
export function signatureVerifier(
  scheme: SignatureScheme,
  keys: readonly Buffer[],
  { publicUrl = '', toleranceSeconds = scheme.toleranceSeconds }: ProviderOptions,
  advice: string,
): Verifier {
  const { header, prefix = '', method = hmacMethod(scheme.algorithm), encoding = 'hex' } = scheme;
  const isSigned = method.checker(keys);
  const headerName = header.toLowerCase();
  const pieces = piecesOf(scheme.signedText ?? '{body}');
  const id = placeOf(scheme.idFrom ?? '');
  const time = placeOf(scheme.timeFrom ?? '');
  const separators = separatorsBeside(prefix + (time.kind === 'signature' ? time.name : ''));
  const form = `${prefix}<${method.name} in ${encoding}>`;

  const timeOf = (request: InboundRequest, parts: readonly string[]): string | undefined => {
    if (time.kind === 'signature') return valuesAfter(time.name, parts)[0];
    return time.kind === 'header' ? headerOf(request, time.name) : undefined;
  };

  const fill = (name: string, request: InboundRequest, signedAt?: string): Buffer | undefined => {
    if (name === 'body') return request.body;
    if (name === 'url') return bytesOf(request.query ? `${publicUrl}?${request.query}` : publicUrl);
    return bytesOf(name === 'time' ? signedAt : headerOf(request, id.name));
  };

  return (request, nowMs) => {
    const value = headerOf(request, headerName);
    if (value === undefined)
      return refused('signature-missing', `The header ${header} is missing.`);
    if (keys.length === 0) return secretMissing;
    const parts = value.slice(0, MAX_HEADER_LENGTH).split(separators);
    const signatures = valuesAfter(prefix, parts)
      .map((text) => Buffer.from(text, encoding))
      .filter(method.isWellFormed);
    if (signatures.length === 0)
      return refused('signature-malformed', `The header ${header} has no part ${form}.`);

    const signedAt = timeOf(request, parts);
    const text: Buffer[] = [];
    for (const [index, piece] of pieces.entries()) {
      const bytes = index % 2 === 0 ? Buffer.from(piece) : fill(piece, request, signedAt);
      if (bytes === undefined) {
        const place = piece === 'time' ? scheme.timeFrom : scheme.idFrom;
        return refused('signature-malformed', `The signed ${piece} (${place}) is missing.`);
      }
      text.push(bytes);
    }
    if (!isSigned(text, signatures)) return mismatch(advice);
    if (scheme.timeFrom === undefined) return undefined;
    const stated = signedAt ?? bodyPayload(request).field(time.name) ?? '';
    return checkTime(stated, nowMs, toleranceSeconds);
  };
}
