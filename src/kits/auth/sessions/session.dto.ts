import { OptionalField } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { roles, scopes } from '#model/access/key-state.js';
import type { Session } from './sessions.js';

/** The longest life of a session, and its default. */
export const MAX_SECONDS = 7_200;

/** Body of POST /v1/session. It is optional. */
export class SessionBody {
  @OptionalField(s.integer({ minimum: 1, maximum: MAX_SECONDS, default: MAX_SECONDS }))
  readonly expiresInSeconds?: number;
}

const names = (what: string) => s.nullable(s.array(s.string(), `${what}; null: all.`));

/** A session and the rights of its key. */
export const sessionSchema = s.named('SessionView', {
  keyId: s.string("`admin` for the installation's admin key."),
  person: s.optional(s.string('The name of a person who has signed in.')),
  role: s.optional(s.choice(roles, 'Of that person.')),
  scopes: s.array(s.choice(scopes), '`admin` includes all others.'),
  tenant: s.nullable(s.string()),
  topics: names('Topics that the key may read, change and subscribe to'),
  subscriptions: names('Subscriptions that the key may use'),
  expiresAt: s.time(),
});
export type SessionView = s.Infer<typeof sessionSchema>;

/** A session in REST responses. */
export const sessionView = (session: Session): SessionView =>
  s.pick(sessionSchema, {
    ...session,
    scopes: [...session.scopes],
    expiresAt: session.sessionExpiresAt.toISOString(),
  });
