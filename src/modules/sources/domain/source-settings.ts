/** The part of a source's definition that says how to verify and read a request. */

/** The hash functions of the provider `hmac`. */
export const hmacAlgorithms = ['sha1', 'sha256', 'sha512'] as const;
export type HmacAlgorithm = (typeof hmacAlgorithms)[number];

/** How a signature is written. */
export const signatureEncodings = ['hex', 'base64'] as const;
export type SignatureEncoding = (typeof signatureEncodings)[number];

/** How a secret becomes a key: its own text, or the bytes that it encodes. */
export const secretEncodings = ['text', 'hex', 'base64'] as const;
export type SecretEncoding = (typeof secretEncodings)[number];

/** How a sender signs, for the provider `hmac`. */
export interface HmacSettings {
  /** The header with the signature. Commas, semicolons or spaces separate its parts. */
  readonly header: string;
  /** The text before each signature, such as `sha256=`. Default: none. */
  readonly prefix?: string;
  /** Default: `sha256`. */
  readonly algorithm?: HmacAlgorithm;
  /** Default: `hex`. */
  readonly encoding?: SignatureEncoding;
  /** Default: `text`. */
  readonly secretEncoding?: SecretEncoding;
  /** A template with `{body}`, and maybe `{time}`, `{id}` and `{url}`. Default: `{body}`. */
  readonly signedText?: string;
  /** Where the time of signing is: `header:NAME`, `body:PATH` or `signature:PREFIX`. */
  readonly timeFrom?: string;
}

/** The settings that hold no secret. `settingsFault` says which of them a provider takes. */
export interface ProviderOptions {
  /** The URL that the provider calls, without a query. For providers that sign it. */
  readonly publicUrl?: string;
  /** How far the signed time may be from ours, in both directions. Default: mostly 300. */
  readonly toleranceSeconds?: number;
  /** Headers to keep as extension attributes, beside the provider's usual ones. */
  readonly keepHeaders?: readonly string[];
  /** Where the event's id is: `header:NAME` or `body:PATH`. For `hmac` and `token`. */
  readonly idFrom?: string;
  /** Where the event's type is, instead of the provider's usual place. */
  readonly typeFrom?: string;
  /** Where the event's partition key is, instead of the provider's usual place. */
  readonly keyFrom?: string;
  /** For `token`: the header with the token. Default: `Authorization`, or `?token=`. */
  readonly tokenHeader?: string;
  /** Required for `meta`. It travels in a URL, so it must never verify an event. */
  readonly verifyToken?: string;
  /** Required for `hmac`. */
  readonly hmac?: HmacSettings;
}

/** The options that name a place in a request. */
export const pathOptions = ['idFrom', 'typeFrom', 'keyFrom'] as const;
export type PathOption = (typeof pathOptions)[number];
