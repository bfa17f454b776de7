/** The options and outcomes of jobs. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
