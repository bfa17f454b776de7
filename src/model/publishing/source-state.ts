/** A source as every process of its module knows it. */
import * as s from '#lib/json/schema.js';

/** The settings with which a process receives the requests of a source. */
export const sourceStateSchema = s.object({
  uid: s.string(),
  id: s.string(),
  topic: s.string(),
  tenant: s.nullable(s.string()),
  provider: s.string(),
  options: s.anyObject('How to verify and read a request.'),
  encryptedSecrets: s.array(s.string()),
  budget: s.object({
    maxBodyBytes: s.integer(),
    timeoutSeconds: s.integer(),
    maxRequestsPerSecond: s.integer(),
  }),
});
export type SourceState = s.Infer<typeof sourceStateSchema>;
