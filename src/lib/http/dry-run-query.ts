import { QueryFlag } from './fields.js';

/** The query of a request that stores a definition. */
export class DryRunQuery {
  @QueryFlag('Checks the request and returns its result with 200, but stores nothing.')
  readonly dryRun?: boolean;
}
