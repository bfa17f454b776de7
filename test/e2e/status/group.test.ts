/** What Millrace reports about an event and its deliveries. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
