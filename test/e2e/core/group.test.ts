/** The contract of the four kinds, and the commands over Kafka. The gate runs this folder in each set-up. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
