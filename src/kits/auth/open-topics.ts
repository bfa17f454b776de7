import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TOPIC_NAME, type TopicState } from '#model/topics/topic-state.js';
import type { Principal } from './principal.js';

/**
 * Gives a tenant's key without `topics` the topics that have `openToTenants`, as if it named them
 * (docs/design/access.md#topics-and-tenants). Until then such a key has no topic, so code that
 * omits this step denies access.
 */
@Injectable()
export class OpenTopics {
  private readonly openByName: StateIndex<TopicState>;
  private names: readonly string[] | undefined;
  private granted = new WeakMap<Principal, Principal>();

  constructor(@InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>) {
    this.openByName = topics.indexBy(({ name, openToTenants }) => (openToTenants ? name : ''));
    topics.onChange(() => {
      this.names = undefined;
      this.granted = new WeakMap();
    });
  }

  /** The caller with the topics that are open now. Any other kind of key keeps its rights. */
  grantTo<Caller extends Principal>(caller: Caller): Caller {
    if (!caller.usesOpenTopics) return caller;
    const known = this.granted.get(caller);
    if (known !== undefined) return known as Caller;
    const names = (this.names ??= [...this.topics.values()]
      .flatMap(({ name, openToTenants }) => (openToTenants ? [name] : []))
      .sort());
    // A key that names subscriptions reads only through them.
    const reading = caller.subscriptions === null && { topics: names, subscriptionTopics: names };
    const publishTopics = caller.publishLimit?.filter((name) => names.includes(name)) ?? names;
    const granted = { ...caller, publishTopics, ...reading };
    this.granted.set(caller, granted);
    return granted;
  }

  /**
   * Like `grantTo`, but sees a topic that was just opened through another process.
   * @param topic the unchecked name in a request; the call waits only if that topic seems closed
   * @throws TransportUnavailable
   */
  async grantFor(caller: Principal, topic: unknown): Promise<Principal> {
    if (caller.usesOpenTopics && typeof topic === 'string' && TOPIC_NAME.test(topic))
      await this.openByName.lookup(topic);
    return this.grantTo(caller);
  }

  /** Like `grantTo`, but first reads all changes of topics from Kafka. Not for hot paths. */
  async grantLatest(caller: Principal): Promise<Principal> {
    await this.topics.caughtUp();
    return this.grantTo(caller);
  }
}
