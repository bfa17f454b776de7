/** A webhook's requests and retries, and the portal. */
import { importGroup } from '../support/import-group.js';

await importGroup(import.meta.dirname);
