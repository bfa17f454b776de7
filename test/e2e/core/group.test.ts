/** The contract of the four kinds, and the commands over Kafka. `npm test` runs this folder. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
