import * as s from '#common/json/schema.js';
import { defineRequest, defineState } from './contract.js';
import { rateNote } from './rate-note.js';

/** The settings with which a process receives the requests of a source. */
const sourceStateSchema = s.object({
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

/** It is signed, because a record gives the right to publish without an API key. */
export const sourcesState = defineState({
  name: 'sources.sources.v1',
  owner: 'sources',
  description: 'Sources by uid, with encrypted secrets. A deleted source is a tombstone.',
  authenticated: true,
  schema: sourceStateSchema,
});

/** How the processes of `sources` share each source's `maxRequestsPerSecond`. Nobody replies. */
export const noteSourceUses = defineRequest({
  name: 'sources.rate.note.v1',
  owner: 'sources',
  description: 'Notes how many requests a process has admitted, by the uid of their source.',
  ...rateNote,
});
