/** Decides which of a Nest server's topics become queues, and refuses what a queue cannot do. Pure. */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { MessageHandler } from '@nestjs/microservices';

import { requireThat, type NestKafkaOptions } from '../options.js';
import { checkHandlerOptions, type HandlerOptions } from './options.js';

/** A topic whose records come from a queue. */
export interface MovedTopic {
  readonly topic: string;
  readonly queueId: string;
  /** Only those beside its handlers. */
  readonly options: HandlerOptions;
}

const ID = /^[a-z0-9][a-z0-9._-]{0,63}$/;
const HASH_LENGTH = 10;

/**
 * `group.topic`, if that is a valid id and says where the group ends. Other pairs get a hash. Their
 * ids have no full stop, so the two forms never collide.
 */
export function queueIdOf(group: string, topic: string): string {
  const plain = `${group}.${topic}`;
  if (ID.test(plain) && !group.includes('.')) return plain;
  const hash = createHash('sha256')
    .update(JSON.stringify([group, topic]))
    .digest('hex');
  const words = plain.toLowerCase().match(/[a-z0-9]+/g) ?? ['queue'];
  return `${words.join('-').slice(0, 63 - HASH_LENGTH)}-${hash.slice(0, HASH_LENGTH)}`;
}

/** A UUID, a time in milliseconds, the digits of `Math.random()`, or 16 hexadecimal digits. */
const RANDOM = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-|\d{13}|[0-9a-f]{16}/i;

/** Whether each instance or start seems to get its own group, as for a broadcast. */
export const looksRandom = (group: string, host: string): boolean =>
  // A pod's name ends with random characters. A plain name may well be the service's too.
  RANDOM.test(group) || (/\d/.test(host) && host.length >= 8 && group.includes(host));

/** @returns undefined if the pattern stays on Kafka */
function optionsOf(pattern: string | RegExp, first: MessageHandler): HandlerOptions | undefined {
  const wishes: unknown[] = [];
  for (let each: MessageHandler | undefined = first; each; each = each.next)
    if (each.extras?.['millrace'] !== undefined) wishes.push(each.extras['millrace']);
  const [wish = first.isEventHandler === true && typeof pattern === 'string'] = wishes;
  requireThat(
    wishes.every((each) => isDeepStrictEqual(each, wish)),
    `The handlers of ${pattern} share one queue, but their "millrace" options differ.`,
  );
  if (wish === false) return undefined;
  requireThat(typeof pattern === 'string', `A queue has one topic. Name those of ${pattern}.`);
  requireThat(
    wish === true || (typeof wish === 'object' && wish !== null),
    `The handler of ${pattern}: "millrace" must be true, false or an object.`,
  );
  const options = wish === true ? {} : wish;
  checkHandlerOptions(options, pattern);
  return options;
}

/** @throws MillraceError CLIENT.ARGUMENT_INVALID */
export function planQueues(
  group: string,
  handlers: ReadonlyMap<string | RegExp, MessageHandler>,
  { run, consumer }: NestKafkaOptions,
): MovedTopic[] {
  const moved = [...handlers].flatMap(([pattern, handler]) => {
    const options = optionsOf(pattern, handler);
    const topic = String(pattern);
    return options ? [{ topic, queueId: queueIdOf(group, topic), options }] : [];
  });
  const stay = 'or leave the handlers on Kafka with { millrace: false }';
  for (const { topic } of moved) {
    requireThat(
      run?.autoCommit !== false,
      `A queue acknowledges a record when its handler returns. Remove run.autoCommit and the commits by hand, ${stay}.`,
    );
    requireThat(
      !consumer?.readUncommitted,
      `A queue reads only committed records. Remove consumer.readUncommitted, ${stay}.`,
    );
    for (const pattern of handlers.keys())
      requireThat(
        typeof pattern === 'string' || topic.search(pattern) < 0,
        `${pattern} stays on Kafka and also matches ${topic}, so the group would never leave that topic. Narrow it, ${stay}.`,
      );
  }
  return moved;
}
