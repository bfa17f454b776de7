import { ENTITY_ID } from '#lib/entities/ids.js';
import { reservedStartOf } from '#model/topics/topic-name-rules.js';
import { TOPIC_NAME } from '#model/topics/topic-state.js';
import { TopicNameInvalid } from './catalog.errors.js';

/**
 * Checks the name of a new or adopted topic against Kafka's rule and reserved prefixes.
 * @param prefix prefix of the installation's internal topics, which is also reserved
 * @throws TopicNameInvalid
 */
export const requireTopicName = (name: string, prefix: string): void => {
  const found = reservedStartOf(name, prefix);
  if (found !== undefined)
    throw new TopicNameInvalid(`Topic names that start with "${found}" are reserved.`, { name });
  if (!TOPIC_NAME.test(name))
    throw new TopicNameInvalid(
      'A topic name must have 1 to 249 characters from a-z, A-Z, 0-9, ".", "_" and "-", and not be "." or "..".',
      { name },
    );
};

/**
 * Checks the name of a new topic against the rule for ids, which is stricter than Kafka's.
 * @throws TopicNameInvalid
 */
export const requireNewTopicName = (name: string): void => {
  if (!ENTITY_ID.test(name))
    throw new TopicNameInvalid(
      `Kafka has no topic "${name}" to adopt, and Millrace cannot create it with this name. Use 1 to 64 characters from a-z, 0-9, ".", "_" and "-", and start with a letter or digit.`,
      { name },
    );
};
