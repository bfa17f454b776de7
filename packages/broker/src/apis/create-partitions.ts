import { ErrorCode, KafkaError } from '@millrace/kafka-protocol/error-codes.js';
import type { Decoded } from '@millrace/kafka-protocol/grammar/field.js';
import { array, bool, int32, string } from '@millrace/kafka-protocol/grammar/types.js';
import type { Broker } from '../broker.js';
import { api } from './api.js';
import { repeated } from './duplicates.js';
import { resultOf } from './error-code-of.js';
import { errorFields } from './error-fields.js';

const extension = {
  name: string(),
  count: int32(),
  assignments: array({
    brokerIds: array(int32()),
  }).nullable(),
};
type Extension = Decoded<typeof extension>;

/** CreatePartitions: adds partitions to topics, up to a new total. */
export const createPartitions = api({
  key: 37,
  name: 'CreatePartitions',
  versions: '0-3',
  flexibleFrom: 2,
  request: {
    topics: array(extension),
    timeoutMs: int32(),
    validateOnly: bool(),
  },
  response: {
    throttleTimeMs: int32().or(0),
    results: array({
      name: string(),
      ...errorFields,
    }),
  },
  async handle({ topics, validateOnly }, { broker }) {
    const duplicates = repeated(topics.map(({ name }) => name));
    const results = [];
    for (const topic of topics) {
      const result = await resultOf(async () => {
        if (duplicates.has(topic.name)) {
          throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Duplicate topic in request.');
        }
        await extend(broker, topic, validateOnly);
      });
      results.push({ name: topic.name, ...result });
    }
    return { results };
  },
});

async function extend(
  broker: Broker,
  { name, count, assignments }: Extension,
  validateOnly: boolean,
): Promise<void> {
  const topic = broker.topics.require(name);
  broker.topics.validateNewTotal(topic, count);
  const added = count - topic.partitions.length;
  const fits =
    assignments === null ||
    (assignments.length === added &&
      assignments.every(
        ({ brokerIds: [id, ...more] }) => id === broker.node.nodeId && !more.length,
      ));
  if (!fits) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Each of the ${added} new partition(s) must be assigned to this broker alone.`,
    );
  }
  if (!validateOnly) await broker.topics.addPartitions(topic, count);
}
