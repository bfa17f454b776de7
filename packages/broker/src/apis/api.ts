import { encodingOf, type ApiGrammar } from '@millrace/kafka-protocol/grammar/api-grammar.js';
import type { Decoded, Encodable, Fields } from '@millrace/kafka-protocol/grammar/field.js';
import { readStruct, writeStruct } from '@millrace/kafka-protocol/grammar/struct.js';
import {
  versionRange,
  type VersionNotation,
  type VersionRange,
} from '@millrace/kafka-protocol/grammar/version-range.js';
import { WireReader } from '@millrace/kafka-protocol/grammar/wire-reader.js';
import { WireWriter } from '@millrace/kafka-protocol/grammar/wire-writer.js';
import type { Address } from '../address.js';
import type { Broker } from '../broker.js';
import type { Authentication } from '../security/authentication.js';

/** `flexibleFrom` of an API that supports no flexible version here. */
export const NEVER = Number.POSITIVE_INFINITY;

/** Elements of all lists of a request: far more than clients send, but few enough to hold. */
const MAX_ELEMENTS = 250_000;

/** The key of ApiVersions, the only API that gets a response in any version. */
export const API_VERSIONS_KEY = 18;

/** Keys of the APIs that authenticate clients. */
export const SASL_HANDSHAKE_KEY = 17;
export const SASL_AUTHENTICATE_KEY = 36;

/** What a handler gets besides the request itself. */
export interface RequestContext {
  readonly broker: Broker;
  /** The address that clients of the request's listener connect to. */
  readonly advertised: Address;
  /** Every API that this broker has. */
  readonly servedApis: readonly Api[];
  /** The authentication of the request's connection. */
  readonly authentication: Authentication;
  readonly version: number;
  /** ApiVersions only: this broker does not support the client's version. */
  readonly versionUnsupported: boolean;
  readonly clientId: string | null;
  /** The client's address as group descriptions contain it: `/127.0.0.1`. */
  readonly clientHost: string;
  /** Aborted when the connection closes, which ends long polls. */
  readonly closed: AbortSignal;
  /** Counts more memory, in bytes, for the request until it has its response. */
  readonly holdMore: (bytes: number) => void;
}

/** One API of the protocol: its grammar and what the broker does with it. */
export interface ApiDefinition<Req extends Fields, Res extends Fields> extends ApiGrammar<
  Req,
  Res
> {
  readonly versions: VersionNotation;
  /** Only ApiVersions has the plain response header in every version. */
  readonly plainResponseHeader?: boolean;
  /** Whether such requests of one connection can run at the same time. */
  readonly overlaps?: boolean;
  /** Handles a request; returns `null` if the protocol has no response (Produce with acks=0). */
  handle(
    input: Decoded<Req>,
    context: RequestContext,
  ): Encodable<Res> | null | Promise<Encodable<Res> | null>;
}

/** An API as the server uses it, without its types. */
export interface Api extends ApiGrammar {
  readonly versions: VersionRange;
  readonly plainResponseHeader: boolean;
  readonly overlaps: boolean;
  /**
   * Handles an encoded request and encodes the response. Returns false without a response.
   * @throws MalformedRequest
   */
  answer(body: Buffer, context: RequestContext, writer: WireWriter): Promise<boolean> | boolean;
}

/** Makes an API from its definition. */
export function api<Req extends Fields, Res extends Fields>(
  definition: ApiDefinition<Req, Res>,
): Api {
  return {
    ...definition,
    versions: versionRange(definition.versions),
    plainResponseHeader: definition.plainResponseHeader ?? false,
    overlaps: definition.overlaps ?? false,
    answer(body, context, writer) {
      const encoding = encodingOf(definition.flexibleFrom, context.version);
      const input = readStruct(definition.request, new WireReader(body, 0, MAX_ELEMENTS), encoding);
      const encode = (output: Encodable<Res> | null): boolean => {
        if (output !== null) writeStruct(definition.response, writer, output, encoding);
        return output !== null;
      };
      const output = definition.handle(input, context);
      return output instanceof Promise ? output.then(encode) : encode(output);
    },
  };
}
