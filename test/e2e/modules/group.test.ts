/** What several modules do together. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
