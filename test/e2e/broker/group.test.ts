/** What depends on the broker. The gate runs this folder again on Apache Kafka. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
