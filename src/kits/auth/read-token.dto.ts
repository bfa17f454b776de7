import { OptionalField } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';

/** How long a read token lasts, unless the request says so. */
export const DEFAULT_TOKEN_SECONDS = 300;

/** Body of a request for a read token. It is optional. */
export class ReadTokenBody {
  @OptionalField(s.integer({ minimum: 1, maximum: 3_600, default: DEFAULT_TOKEN_SECONDS }))
  readonly expiresInSeconds?: number;
}

/** A read token. No other response contains it. */
export const readTokenSchema = s.named('ReadTokenView', {
  token: s.string({ example: 'mrt_…', description: 'For `?access_token=`.' }),
  expiresAt: s.time(),
});
export type ReadTokenView = s.Infer<typeof readTokenSchema>;
