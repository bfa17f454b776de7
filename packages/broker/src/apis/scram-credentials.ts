import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import {
  array,
  bytes,
  int16,
  int32,
  int8,
  string,
} from '@millrace/kafka-protocol/grammar/types.js';
import type { ScramUser } from '../security/credentials.js';
import type { ScramMechanism } from '../security/mechanism.js';
import { api } from './api.js';
import { firstOccurrence, repeated } from './duplicates.js';
import { errorFields } from './error-fields.js';

/** DescribeUserScramCredentials: lists the users that can log in with SCRAM (KIP-554). */
export const describeUserScramCredentials = api({
  key: 50,
  name: 'DescribeUserScramCredentials',
  versions: '0',
  flexibleFrom: 0,
  request: { users: array({ name: string() }).nullable() },
  response: {
    throttleTimeMs: int32().or(0),
    ...errorFields,
    results: array({
      user: string(),
      ...errorFields,
      credentialInfos: array({
        mechanism: int8(),
        iterations: int32(),
      }),
    }),
  },
  async handle({ users }, { authentication }) {
    const known = new Map((await authentication.scramUsers()).map((user) => [user.name, user]));
    const requested = users?.map(({ name }) => name) ?? [];
    const duplicates = repeated(requested);
    const names = requested.length > 0 ? requested.filter(firstOccurrence()) : [...known.keys()];
    return {
      errorCode: ErrorCode.NONE,
      results: names.map((name) => ({
        user: name,
        ...(duplicates.has(name) ? duplicateUser : describe(known.get(name))),
      })),
    };
  },
});

/** The numbers of the mechanisms in this API. */
const MECHANISM: Readonly<Record<ScramMechanism, number>> = {
  'SCRAM-SHA-256': 1,
  'SCRAM-SHA-512': 2,
};

const duplicateUser = {
  errorCode: ErrorCode.DUPLICATE_RESOURCE,
  errorMessage: 'The request names the user twice.',
  credentialInfos: [],
};

function describe(user: ScramUser | undefined) {
  if (user === undefined) {
    return {
      errorCode: ErrorCode.RESOURCE_NOT_FOUND,
      errorMessage: 'The user does not exist or has no SCRAM credentials.',
      credentialInfos: [],
    };
  }
  const credentialInfos = user.credentials.map(({ mechanism, iterations }) => ({
    mechanism: MECHANISM[mechanism],
    iterations,
  }));
  return { errorCode: ErrorCode.NONE, credentialInfos };
}

/** AlterUserScramCredentials: returns an error, because the settings or the users file define users. */
export const alterUserScramCredentials = api({
  key: 51,
  name: 'AlterUserScramCredentials',
  versions: '0',
  flexibleFrom: 0,
  request: {
    deletions: array({
      name: string(),
      mechanism: int8(),
    }),
    upsertions: array({
      name: string(),
      mechanism: int8(),
      iterations: int32(),
      salt: bytes(),
      saltedPassword: bytes(),
    }),
  },
  response: {
    throttleTimeMs: int32().or(0),
    results: array({
      user: string(),
      errorCode: int16(),
      errorMessage: string().nullable(),
    }),
  },
  handle: ({ deletions, upsertions }) => ({
    results: [...deletions, ...upsertions]
      .map(({ name }) => name)
      .filter(firstOccurrence())
      .map((user) => ({
        user,
        errorCode: ErrorCode.INVALID_REQUEST,
        errorMessage: "To change users, edit the broker's users file (--sasl-users).",
      })),
  }),
});
