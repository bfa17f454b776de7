/**
 * E2e files that share one installation where a start is costly: with a process per module, and on
 * Apache Kafka. They run in this order. Only the first may assume that the installation is new.
 */
import '../cluster.test.js';
import '../access.test.js';
import '../topics.test.js';
import '../publishing.test.js';
import '../streams.test.js';
import '../queues.test.js';
import '../sqs.test.js';
