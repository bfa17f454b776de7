/** What a subscriber gets to see of an event. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
