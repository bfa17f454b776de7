/** Features that reach Kafka only in ways that the other groups cover. */
import '../activity.test.js';
import '../access.test.js';
import '../decoded-deliveries.test.js';
import '../transforms.test.js';
import '../sources.test.js';
import '../scheduling.test.js';
import '../tenants.test.js';
import '../tenant-deletion.test.js';
import '../hidden-fields.test.js';
import '../copied-headers.test.js';
import '../failure-groups.test.js';
import '../outcomes.test.js';
import '../progress.test.js';
import '../unique-jobs.test.js';
import '../waits.test.js';
import '../job-list.test.js';
import '../timelines.test.js';
