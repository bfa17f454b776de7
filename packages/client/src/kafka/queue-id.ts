/** How a consumer group's queues are named, and which groups get none. Pure. */
import { hash } from 'node:crypto';

const ID = /^[a-z0-9][a-z0-9._-]{0,63}$/;
const HASH_LENGTH = 10;

/**
 * `group.topic`, if that is a valid id and says where the group ends. Other pairs get a hash. Their
 * ids have no full stop, so the two forms never collide.
 */
export function queueIdOf(group: string, topic: string): string {
  const plain = `${group}.${topic}`;
  if (ID.test(plain) && !group.includes('.')) return plain;
  const digest = hash('sha256', JSON.stringify([group, topic]));
  const words = plain.toLowerCase().match(/[a-z0-9]+/g) ?? ['queue'];
  return `${words.join('-').slice(0, 63 - HASH_LENGTH)}-${digest.slice(0, HASH_LENGTH)}`;
}

/** A UUID, a time in milliseconds, the digits of `Math.random()`, or 16 hexadecimal digits. */
const RANDOM = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-|\d{13}|[0-9a-f]{16}/i;

/** Whether each instance or start seems to get its own group, as for a broadcast. */
export const looksRandom = (group: string, host: string): boolean =>
  // A pod's name ends with random characters. A plain name may well be the service's too.
  RANDOM.test(group) || (/\d/.test(host) && host.length >= 8 && group.includes(host));
