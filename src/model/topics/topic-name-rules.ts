import { TOPIC_NAME } from './topic-state.js';

/**
 * The start of a name, if Kafka or an installation of Millrace reserves it for its own topics.
 * @param prefix that of this installation's internal topics
 */
export const reservedStartOf = (name: string, prefix: string): string | undefined =>
  ['millrace.', '__', prefix].find((start) => start !== '' && name.startsWith(start));

/**
 * Whether Millrace suggests to adopt a topic of this name. By convention, a name such as `_schemas`
 * is internal to another program: a user can adopt it, but gets no offer.
 */
export const isOfferedName = (name: string, prefix: string): boolean =>
  TOPIC_NAME.test(name) && !name.startsWith('_') && reservedStartOf(name, prefix) === undefined;
