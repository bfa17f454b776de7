import { Injectable } from '@nestjs/common';

import {
  contains,
  passes,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#common/collections/sorted-page.js';
import { groupList } from '../domain/lists.js';
import { ClusterReadings } from '../readings/cluster-readings.js';

interface GroupFilter {
  readonly q?: string;
  readonly owner?: string;
}

/** Lists the groups of Millrace and of other programs. */
@Injectable()
export class ListGroups {
  constructor(private readonly readings: ClusterReadings) {}

  /** @throws LogUnavailable, CursorInvalid */
  async execute(query: GroupFilter & PageRequest<ColumnOf<typeof groupList>>) {
    const { groups, ...observed } = await this.readings.groups.get();
    const rows = groups
      .map(({ summary }) => summary)
      .filter(({ id, owner }) => contains(id, query.q) && passes(owner, query.owner));
    return { ...sortedPage(rows, groupList, query), ...observed };
  }
}
