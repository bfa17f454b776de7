/** What reads partitions and keeps positions. See publishing-and-reading.test.ts for groups. */
import '../subscriptions.test.js';
import '../webhooks.test.js';
import '../webhook-dead-letters.test.js';
import '../batches.test.js';
