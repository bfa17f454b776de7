/** More e2e files on one installation: see publishing-and-reading.test.ts. */
import '../activity.test.js';
import '../subscriptions.test.js';
import '../webhooks.test.js';
import '../webhook-dead-letters.test.js';
import '../decoded-deliveries.test.js';
import '../batches.test.js';
import '../sources.test.js';
import '../scheduling.test.js';
import '../tenants.test.js';
import '../tenant-deletion.test.js';
