/** The Node client and the command line. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
