import * as s from '#lib/json/schema.js';

/** OpenAPI schema of error bodies. */
export const problemSchema = s.object(
  {
    type: s.string({ example: 'urn:millrace:error:REQUEST.UNKNOWN_FIELD' }),
    title: s.string({ example: 'Unknown field' }),
    status: s.integer({ example: 400 }),
    detail: s.string('A message for people; may change.'),
    code: s.string({ description: 'Stable.', example: 'REQUEST.UNKNOWN_FIELD' }),
    requestId: s.optional(s.string('The id of the request in the log.')),
  },
  'RFC 9457 problem details. Some codes have additional members.',
);
