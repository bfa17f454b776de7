import { Injectable } from '@nestjs/common';

import { sortedPage, type ColumnOf, type PageRequest } from '#common/collections/sorted-page.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { GroupNotFound } from '../domain/cluster.errors.js';
import { membersOf } from '../domain/groups.js';
import { positionList } from '../domain/lists.js';
import { ClusterReadings } from '../readings/cluster-readings.js';

/** Describes one group. */
@Injectable()
export class DescribeGroup {
  constructor(private readonly readings: ClusterReadings) {}

  /** Its state and members. @throws GroupNotFound, LogUnavailable */
  async execute(id: string) {
    const { summary, facts, observed } = await this.find(id);
    return { ...summary, members: membersOf(facts), ...observed };
  }

  /** A page of its partitions. @throws GroupNotFound, LogUnavailable, CursorInvalid */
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
