import { Injectable } from '@nestjs/common';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import {
  contains,
  passes,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#lib/collections/sorted-page.js';
import { GroupNotFound } from '../domain/cluster.errors.js';
import { membersOf } from '../domain/groups.js';
import { groupList, positionList } from '../domain/lists.js';
import { ClusterReadings } from '../readings/cluster-readings.js';

interface GroupFilter {
  readonly q?: string;
  readonly owner?: string;
}

/** Lists and describes Kafka's consumer groups. */
@Injectable()
export class InspectGroups {
  constructor(private readonly readings: ClusterReadings) {}

  /** Lists the groups of Millrace and of other programs. @throws LogUnavailable, CursorInvalid */
  async list(query: GroupFilter & PageRequest<ColumnOf<typeof groupList>>) {
    const { groups, ...observed } = await this.readings.groups.get();
    const rows = groups
      .map(({ summary }) => summary)
      .filter(({ id, owner }) => contains(id, query.q) && passes(owner, query.owner));
    return { ...sortedPage(rows, groupList, query), ...observed };
  }

  /** A group's state and members. @throws GroupNotFound, LogUnavailable */
  async describe(id: string) {
    const { summary, facts, observed } = await this.find(id);
    return { ...summary, members: membersOf(facts), ...observed };
  }

  /** A page of a group's partitions. @throws GroupNotFound, LogUnavailable, CursorInvalid */
  async partitions(id: string, query: PageRequest<ColumnOf<typeof positionList>>) {
    const { positions, observed } = await this.find(id);
    return { ...sortedPage(positions, positionList, query), ...observed };
  }

  private async find(id: string) {
    const { groups, ...observed } = await this.readings.groups.get();
    const group = groups.find(({ facts }) => facts.id === id);
    if (group !== undefined) return { ...group, observed };
    const doubt = observed.omissions.find(
      ({ part, reason }) => part === 'groups' && reason !== 'forbidden',
    );
    throw doubt === undefined ? new GroupNotFound(id) : new LogUnavailable(doubt.detail);
  }
}
