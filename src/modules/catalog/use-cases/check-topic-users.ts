import { Injectable } from '@nestjs/common';

import { sourcesState } from '#kafka/contracts/sources.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { InstallationLog } from '#kafka/transport/installation/installation-log.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { within } from '#lib/async/wait.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { lacksTenant, type Audience } from '#model/events/tenant-rule.js';
import type { SourceState } from '#model/publishing/source-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import { TopicBusy, TopicUsedWithoutTenant } from '../domain/catalog.errors.js';
import type { Topic } from '../domain/topic.js';

/** After an outage, each try waits only a second, which is too short for a busy Kafka. */
const CATCH_UP_TRIES = 5;
const FOLLOW_WITHIN_MS = 15_000;
const READ_WITHIN_MS = 15_000;

type User = Audience & { readonly id: string; readonly topic: string };

/** Checks that a topic's subscriptions and sources obey its settings. */
@Injectable()
export class CheckTopicUsers {
  private modules: ReadonlySet<string> = new Set();

  constructor(
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @InjectStateTable(sourcesState) private readonly sources: StateTable<SourceState>,
    private readonly core: TransportCore,
  ) {}

  /** Call it before a topic gets `requireTenant`. @throws TopicUsedWithoutTenant, TransportUnavailable */
  async execute(topic: string): Promise<void> {
    await this.catchUp();
    const offenders = (users: readonly User[]): string[] =>
      users
        .filter((each) => each.topic === topic && lacksTenant(each))
        .map(({ id }) => id)
        .sort();
    // A broken subscription belongs to a former topic of this name.
    const working = [...this.subscriptions.values()]
      .filter((each) => each.status !== 'broken' && lacksTenant(each))
      .flatMap((each) => subscribedTopics(each).map((name) => ({ ...each, topic: name })));
    const [subscriptions, sources] = [offenders(working), offenders([...this.sources.values()])];
    if (subscriptions.length + sources.length > 0)
      throw new TopicUsedWithoutTenant(topic, subscriptions, sources);
  }

  /**
   * Waits until each webhook with `"topics": "portal"` has applied the topic's `portal`.
   * @throws TopicBusy, TransportUnavailable
   */
  async waitForEndpoints({ name, portal }: Topic): Promise<void> {
    await this.catchUp();
    const isOutdated = (each: SubscriptionState) =>
      each.followsPortal &&
      each.status !== 'broken' &&
      subscribedTopics(each).includes(name) !== portal;
    const outdated = new Set(
      [...this.subscriptions.values()].filter(isOutdated).map(({ uid }) => uid),
    );
    const done = new WakeUp();
    const stopListening = this.subscriptions.onChange((uid, state) => {
      if (state && isOutdated(state)) outdated.add(uid);
      else outdated.delete(uid);
      if (outdated.size === 0) done.wake();
    });
    const timeout = AbortSignal.timeout(FOLLOW_WITHIN_MS);
    while (outdated.size > 0 && !timeout.aborted) await done.wait(undefined, timeout);
    stopListening();
    if (outdated.size > 0)
      throw new TopicBusy(name, `Customers' endpoints are still ${portal ? 'joining' : 'leaving'}`);
  }

  /** A module that has never run has nothing, and would not answer. @throws TransportUnavailable */
  async hasEverRun(module: string): Promise<boolean> {
    if (this.modules.has(module)) return true;
    const { log, topics, names } = this.core;
    const installation = new InstallationLog(log, topics, names.installation());
    const late = () => new TransportUnavailable('Kafka cannot confirm now which modules run.');
    const { homes } = await within(READ_WITHIN_MS, installation.read(), late).finally(() =>
      installation.stop(),
    );
    this.modules = new Set(homes.keys());
    return this.modules.has(module);
  }

  /** Waits until the subscriptions and sources are current. @throws TransportUnavailable */
  async catchUp(): Promise<void> {
    for (let tries = 0; tries < CATCH_UP_TRIES; tries += 1) {
      const current = await Promise.all([this.subscriptions.caughtUp(), this.sources.caughtUp()]);
      if (!current.includes(false)) return;
    }
    throw new TransportUnavailable('Kafka cannot confirm now what uses this topic.');
  }
}
