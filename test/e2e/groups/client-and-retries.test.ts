/** These add no message between modules to the other groups, so they run only in one process. */
import '../causes.test.js';
import '../client-management.test.js';
import '../limit-reports.test.js';
import '../client-outbox.test.js';
import '../client-reminders.test.js';
import '../client.test.js';
import '../webhook-retries.test.js';
