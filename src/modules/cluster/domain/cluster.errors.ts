import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * No broker lists this consumer group.
 * @remedy Check the name in `GET /v1/cluster/groups`. Kafka removes an empty group when its offsets
 * expire, and hides groups that Millrace's user may not describe.
 */
export class GroupNotFound extends errorClass('CLUSTER.GROUP_NOT_FOUND', 'not-found') {
  constructor(group: string) {
    super(`Kafka has no group "${group}" that Millrace's Kafka user may see.`, { group });
  }
}
