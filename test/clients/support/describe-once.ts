/**
 * For tests that the run on Apache Kafka would only repeat. Some bring their own broker. Others are
 * about the batches that a producer writes, which both brokers store as they come.
 */
export const describeOnce = process.env.KAFKA_CONFORMANCE_BROKERS ? describe.skip : describe;
