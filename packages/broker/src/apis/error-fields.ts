import { int16, string } from '@millrace/kafka-protocol/grammar/types.js';

/** The result of a request, or of one of its parts. Without an error, it needs no message. */
export const errorFields = { errorCode: int16(), errorMessage: string().nullable().or(null) };
