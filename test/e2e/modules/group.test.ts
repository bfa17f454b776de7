/** What several modules do together. The gate runs this folder again with a process per module. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
