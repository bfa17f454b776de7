/**
 * The e2e files of a group share one installation, because a start costs more than most of them.
 * They run in this order. Only the first may assume that the installation is new.
 */
import '../cluster.test.js';
import '../topics.test.js';
import '../publishing.test.js';
import '../streams.test.js';
import '../queue-settings.test.js';
import '../queues.test.js';
import '../sqs.test.js';
import '../lookups.test.js';
