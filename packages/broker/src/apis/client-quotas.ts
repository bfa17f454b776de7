import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import {
  array,
  bool,
  float64,
  int16,
  int32,
  int8,
  string,
} from '@millrace/kafka-protocol/grammar/types.js';
import { api } from './api.js';
import { errorFields } from './error-fields.js';

const entity = array({
  entityType: string(),
  entityName: string().nullable(),
});

/** DescribeClientQuotas: this broker has no quotas. */
export const describeClientQuotas = api({
  key: 48,
  name: 'DescribeClientQuotas',
  versions: '0-1',
  flexibleFrom: 1,
  request: {
    components: array({
      entityType: string(),
      matchType: int8(),
      match: string().nullable(),
    }),
    strict: bool(),
  },
  response: {
    throttleTimeMs: int32().or(0),
    ...errorFields,
    entries: array({
      entity,
      values: array({ key: string(), value: float64() }),
    }).nullable(),
  },
  handle: () => ({ errorCode: ErrorCode.NONE, entries: [] }),
});

/** AlterClientQuotas: always returns an error. */
export const alterClientQuotas = api({
  key: 49,
  name: 'AlterClientQuotas',
  versions: '0-1',
  flexibleFrom: 1,
  request: {
    entries: array({
      entity,
      ops: array({ key: string(), value: float64(), remove: bool() }),
    }),
    validateOnly: bool(),
  },
  response: {
    throttleTimeMs: int32().or(0),
    entries: array({
      errorCode: int16(),
      errorMessage: string().nullable(),
      entity,
    }),
  },
  handle: ({ entries }) => ({
    entries: entries.map((entry) => ({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: 'This broker does not support quotas.',
      entity: entry.entity,
    })),
  }),
});
