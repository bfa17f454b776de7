import { Inject, Injectable } from '@nestjs/common';

import { requireTopic, seesGroups, seesTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import type { Page } from '#lib/collections/paging.js';
import {
  contains,
  passes,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#lib/collections/sorted-page.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import { follow, type GroupState } from '../domain/group-progress.js';
import {
  groupList,
  lineOf,
  lineRank,
  rateOf,
  viewOf,
  type GroupLine,
  type GroupView,
} from '../domain/group-view.js';
import { uidOfGroup } from '../domain/watched-group.js';
import { GroupStore } from '../persistence/group.store.js';
import { GroupReadings } from '../reading/group-readings.js';
import { SampleGroups } from './sample-groups.js';

/** Selects a page of groups. All conditions must hold. */
export interface GroupListRequest extends PageRequest<ColumnOf<typeof groupList>> {
  readonly q?: string;
  readonly topic?: string;
  readonly state?: GroupState;
  readonly owner: GroupView['owner'];
}

/** Groups, once for each of their topics, and what is missing. */
export interface ShownGroups {
  readonly rows: readonly { readonly view: GroupView; readonly perSecond: number | null }[];
  readonly omissions: readonly string[];
}

const OUTDATED = 'Millrace cannot sample the consumer groups now, so these may be out of date.';

/** Shows the consumer groups of the topics that a key sees. */
@Injectable()
export class ShowGroups {
  /** Millrace's groups only divide partitions. They commit nothing here, so they need no history. */
  private readonly own = new CachedReading(() =>
    this.kafka.read((listed) => listed.filter((group) => this.kafka.isOwn(group))),
  );

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly samples: SampleGroups,
    private readonly kafka: GroupReadings,
    private readonly store: GroupStore,
  ) {}

  /** @throws TopicForbidden, CursorInvalid, DatabaseUnavailable; for Millrace's own also LogUnavailable */
  async list(
    principal: Principal,
    request: GroupListRequest,
  ): Promise<Page<GroupView> & Pick<ShownGroups, 'omissions'> & { readonly total: number }> {
    const { q, topic, state, owner } = request;
    if (topic !== undefined) requireTopic(principal, topic);
    const { rows, omissions } = await (owner === 'other'
      ? this.all(principal)
      : this.ours(principal));
    const views = rows
      .map(({ view }) => view)
      .filter(
        (each) => contains(each.id, q) && passes(each.topic, topic) && passes(each.state, state),
      );
    return { ...sortedPage(views, groupList, request), omissions };
  }

  /** Other programs' groups. While Kafka is away, it shows the stored ones. @throws DatabaseUnavailable */
  async all(principal: Principal): Promise<ShownGroups> {
    if (!seesGroups(principal)) return { rows: [], omissions: [] };
    // A mute shows at once, also through another process.
    const [{ groups, omissions }, muted] = await Promise.all([this.recent(), this.store.muted()]);
    const now = this.clock.now().getTime();
    const rows = groups.flatMap(({ id, topics }) => {
      const group = { id, owner: 'other', muted: muted.has(uidOfGroup(id)) } as const;
      return topics
        .filter(({ topic }) => seesTopic(principal, topic))
        .map((each) => ({ view: viewOf(group, each, now), perSecond: rateOf(each, now) }));
    });
    return { rows, omissions };
  }

  /**
   * Returns a function that compares the groups of an event's topic with the event, trouble first.
   * The caller checks that the key sees the topic.
   * @throws DatabaseUnavailable
   */
  async lines(principal: Principal): Promise<(position: EventPosition) => readonly GroupLine[]> {
    const { groups } = seesGroups(principal) ? await this.recent() : { groups: [] };
    return (position) =>
      groups
        .flatMap((group) => lineOf(group, position) ?? [])
        .sort((one, other) => lineRank(one) - lineRank(other) || one.id.localeCompare(other.id));
  }

  private async recent() {
    const sample = await this.samples.reading.recent();
    if (sample !== undefined) return sample;
    return { groups: (await this.store.all()).map(({ group }) => group), omissions: [OUTDATED] };
  }

  private async ours(principal: Principal): Promise<ShownGroups> {
    if (!seesGroups(principal)) return { rows: [], omissions: [] };
    const { groups, omissions, now } = await this.own.get();
    const rows = groups.flatMap(({ group: { id }, topics }) =>
      [...topics.values()].flatMap((reading) => {
        if (reading === undefined || !seesTopic(principal, reading.topic)) return [];
        const view = viewOf(
          { id, owner: 'millrace', muted: false },
          follow(undefined, reading),
          now,
        );
        const message = 'It only divides the partitions. Each subscription has its own lag.';
        return [{ view: { ...view, message }, perSecond: null }];
      }),
    );
    return { rows, omissions: omissions.map(({ detail }) => detail) };
  }
}
