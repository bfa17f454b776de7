import { sourceStateSchema } from '#model/publishing/source-state.js';
import { defineRequest, defineState } from './contract.js';
import { rateNote } from './rate-note.js';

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
