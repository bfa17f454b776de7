import { bodyOf } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import type { ModuleDeadLetter } from './dead-letter.js';
import type { RedriveResult } from './redrive-module-dead-letters.js';

/** Selects the dead letters to redrive. */
export class RedriveInput extends bodyOf({
  ids: s.optional(
    s.array(s.string(), {
      minItems: 1,
      maxItems: 1_000,
      description: 'If omitted: all waiting ones.',
    }),
  ),
}) {}

/** A dead letter in a list, without its payload. */
export const moduleDeadLetterSchema = s.named('DeadLetterView', {
  id: s.string(),
  contract: s.string('The event contract.'),
  key: s.nullable(s.string()),
  origin: s.object({ topic: s.string(), partition: s.integer(), offset: s.integer() }),
  errorCode: s.string(),
  errorMessage: s.string(),
  attempts: s.integer(),
  at: s.time(),
});
export type DeadLetterView = s.Infer<typeof moduleDeadLetterSchema>;

/** A dead letter as a REST response shows it. */
export function showDeadLetter(letter: ModuleDeadLetter): DeadLetterView {
  const { topic, partition, offset } = letter.origin;
  return s.pick(moduleDeadLetterSchema, {
    ...letter,
    key: letter.record.key?.toString('utf8') ?? null,
    origin: { topic, partition, offset },
    at: new Date(letter.at).toISOString(),
  });
}

/** The results of a redrive, in the form of all bulk responses. */
export const showResults = (results: readonly RedriveResult[]) => ({
  results: results.map(({ id, error }, index) =>
    error === undefined
      ? { index, id, ok: true }
      : { index, id, problem: { code: error.code, detail: error.message, ...error.details } },
  ),
});

/** OpenAPI schema of `showResults`. */
export const resultsSchema = s.object({
  results: s.array(
    s.object({
      index: s.integer(),
      id: s.string(),
      ok: s.optional(s.boolean()),
      problem: s.optional(s.anyObject()),
    }),
  ),
});
