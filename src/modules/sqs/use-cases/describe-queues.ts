import { Injectable } from '@nestjs/common';

import { seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import {
  asksForCounts,
  countsOf,
  selectAttributes,
  type Attributes,
} from '../domain/queue-attributes.js';
import type { Input } from '../domain/requests.js';
import { noSuchQueue } from '../domain/sqs.errors.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';

/** Answers questions about queues. Every method throws SqsError or TransportUnavailable. */
@Injectable()
export class DescribeQueues {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly queues: QueuesClient,
  ) {}

  /** The name in the URL of the queue with this name or id. */
  async nameOf(principal: Principal, name: string): Promise<string> {
    if (name.includes('/')) throw noSuchQueue();
    return (await this.directory.requireCurrent(principal, name)).name;
  }

  async names(principal: Principal, prefix = ''): Promise<readonly string[]> {
    await this.directory.catchUp();
    return this.directory
      .all(principal)
      .flatMap(({ name }) => (name.startsWith(prefix) ? name : []));
  }

  /** The names of the queues whose dead letters arrive in this one. */
  async sources(principal: Principal, url: string): Promise<readonly string[]> {
    const queue = await this.directory.requireCurrent(principal, url);
    return this.directory.sourcesOf(principal, queue).map(({ name }) => name);
  }

  /** Undefined: the queue has none of the named attributes. */
  async attributes(
    principal: Principal,
    { QueueUrl, AttributeNames = [] }: Input<'GetQueueAttributes'>,
    region: string,
  ): Promise<Partial<Attributes> | undefined> {
    const queue = await this.directory.requireCurrent(principal, QueueUrl);
    const counts =
      asksForCounts(AttributeNames) &&
      countsOf(await this.queues.stats(queue.subscription.uid, !seesTopicFigures(principal)));
    return selectAttributes(
      { ...this.directory.attributesOf(principal, queue, region), ...counts },
      AttributeNames,
    );
  }

  /** Undefined: the queue has none. */
  async tags(principal: Principal, url: string): Promise<Attributes | undefined> {
    const tags = (await this.directory.requireCurrent(principal, url)).metadata?.tags ?? {};
    return Object.keys(tags).length > 0 ? tags : undefined;
  }
}
