import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import type { BacklogPage } from '#kafka/contracts/backlog.contracts.js';
import { findRunningJobs } from '#kafka/contracts/batches.contracts.js';
import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';
import { sourcesState } from '#kafka/contracts/sources.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectRequestClient, InjectStateTable } from '#kafka/transport/tokens.js';
import { notificationsConfig } from '#lib/config/notifications.config.js';
import type { SourceState } from '#model/publishing/source-state.js';
import { orderRulesOf } from '#model/subscriptions/flow-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { inTopic, readTopics } from '#model/subscriptions/subscription-topics.js';
import { ignoresHeaders, type TopicInput } from '#model/topics/topic-state.js';
import { HeadersInUse } from '../domain/catalog.errors.js';
import { movedAttributes } from '../domain/header-mode.js';
import type { Topic } from '../domain/topic.js';
import { CheckTopicUsers } from './check-topic-users.js';

const MAX_NAMED = 10;

/** Throws if any of the lists has an id. */
function requireNone(users: Record<string, readonly string[]>, fault: string, cure: string): void {
  const named = Object.entries(users)
    .filter(([, ids]) => ids.length > 0)
    .map(([kind, ids]) => [kind, ids.toSorted().slice(0, MAX_NAMED)] as const);
  if (named.length === 0) return;
  const list = named.map(([kind, ids]) => `${kind}: ${ids.join(', ')}`).join('; ');
  throw new HeadersInUse(`${fault} (${list}). ${cure}`, Object.fromEntries(named));
}

/** Whether the events of a key wait for each other only if they have the same tenant. */
function ordersByTenant({ kind, settings }: SubscriptionState): boolean {
  if (kind !== 'queue' && kind !== 'webhook') return false;
  const isOrdered = settings.ordering !== 'none' || Boolean(settings.debounce);
  return isOrdered && !orderRulesOf(settings).ordersByKafkaKey;
}

/** Checks that a topic may change where its records' attributes come from (ADR 293). */
@Injectable()
export class CheckHeaderChange {
  constructor(
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @InjectStateTable(sourcesState) private readonly sources: StateTable<SourceState>,
    @InjectRequestClient('catalog') private readonly requests: RequestClient,
    @Inject(notificationsConfig.KEY)
    private readonly notifications: ConfigType<typeof notificationsConfig>,
    private readonly users: CheckTopicUsers,
  ) {}

  /**
   * @param topic undefined: it is new
   * @throws HeadersInUse, TransportUnavailable, RequestTimedOut, LogError
   */
  async execute(name: string, topic: Topic | undefined, input: TopicInput): Promise<void> {
    const ignores = ignoresHeaders(input);
    const switches = input.cloudEventsHeaders && ignores !== ignoresHeaders(topic ?? {});
    const moved = topic ? movedAttributes(topic, input) : [];
    if (!switches && moved.length === 0) return;
    await this.users.catchUp();
    if (switches && ignores) this.requireNoPublishers(name);
    if (topic === undefined) return;
    // A first place changes no stored record. But new ones would overtake those without a tenant.
    if (!switches && moved.every((each) => topic[`${each}From`] === null))
      return requireNone(
        {
          subscriptions: moved.includes('tenant')
            ? await this.withUndelivered(topic, ordersByTenant)
            : [],
        },
        `Ordered events of "${name}" are under way, and those with a tenant would overtake them`,
        'Stop the producers, and let these finish.',
      );
    requireNone(
      { subscriptions: await this.withUndelivered(topic), jobs: await this.runningJobs(topic) },
      `Events of "${name}" are under way, and the change would give them other attributes`,
      'Stop the producers. Then let these finish, seek past the events, or cancel the jobs.',
    );
  }

  private requireNoPublishers(name: string): void {
    if (name === this.notifications.topic)
      throw new HeadersInUse(`"${name}" takes Millrace's notifications, which need their headers.`);
    const queues = [...this.subscriptions.values()].filter(
      ({ kind, settings }) =>
        kind === 'queue' && [settings.deadLetterTopic, settings.outcomeTopic].includes(name),
    );
    const sources = [...this.sources.values()].filter(({ topic }) => topic === name);
    requireNone(
      { subscriptions: queues.map(({ id }) => id), sources: sources.map(({ id }) => id) },
      `Millrace publishes to "${name}", and those events need their headers`,
      'Give these another topic.',
    );
  }

  private async runningJobs({ uid }: Topic): Promise<readonly string[]> {
    if (!(await this.users.hasEverRun(findRunningJobs.owner))) return [];
    return (await this.requests.request(findRunningJobs, { topicUid: uid })).ids;
  }

  /** Dead letters do not count: their rows keep the headers with which they were delivered. */
  private async withUndelivered(
    { name, uid }: Topic,
    counts: (each: SubscriptionState) => boolean = () => true,
  ): Promise<string[]> {
    const readers = [...this.subscriptions.values()].filter(
      (each) => inTopic(each, name)?.topicUid === uid && counts(each),
    );
    const byUid = new Map(readers.map((each) => [each.uid, each]));
    const ids: string[] = [];
    for (const kind of new Set(readers.map((each) => each.kind))) {
      let after: string | null = null;
      do {
        const { backlogs } = requestsByKind[kind];
        const page: BacklogPage = await this.requests.request(backlogs, { after });
        for (const { uid: readerUid, byTopic, undelivered } of page.backlogs) {
          const reader = byUid.get(readerUid);
          if (reader && (byTopic[readTopics(reader).indexOf(name)] !== 0 || !undelivered.isExact))
            ids.push(reader.id);
        }
        after = page.next;
      } while (after !== null);
    }
    return ids;
  }
}
