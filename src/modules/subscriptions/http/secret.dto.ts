import { bodyOf } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';

const overlapSchema = s.integer({
  minimum: 0,
  maximum: 604_800,
  default: 86_400,
  description: 'The longest time for which former secrets still sign.',
});

/** Body of POST …/secret/rotate. It is optional. */
export class RotateSecretBody extends bodyOf({
  secret: s.optional(s.string({ example: 'whsec_…', description: 'Default: a generated secret.' })),
  previousExpiresInSeconds: s.optional(overlapSchema),
}) {}

const secret = s.named('SecretView', {
  secret: s.string({ example: 'whsec_…' }),
  expiresAt: s.nullable(s.time()),
});

/** The secrets that sign a webhook's requests. */
export const secretsSchema = s.named('SecretsView', { secrets: s.array(secret, 'Newest first.') });
export type SecretsView = s.Infer<typeof secretsSchema>;
