import { setImmediate } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';

import {
  decodePageCursor,
  readPage,
  type Page,
  type PageOrder,
} from '#common/collections/paging.js';
import { seesTenant, seesTopic, tenantFor } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { ScheduleNotFound } from '../domain/scheduler.errors.js';
import { upcomingRuns, type Schedule, type ScheduleName } from '../domain/schedule.js';
import { ScheduleStore, type InspectedSchedule } from '../persistence/schedule.store.js';

const ORDER: PageOrder<Schedule, ScheduleName> = {
  keyOf: ({ id, tenant }) => [id, tenant ?? ''],
  positionOf: (cursor) => {
    const [id, tenant] = decodePageCursor(cursor, 2);
    return { id: String(id), tenant: String(tenant) };
  },
};

const SHOWN_RUNS = 5;

/** A schedule with its next runs. */
export interface ShownSchedule extends InspectedSchedule {
  readonly nextRuns: readonly Date[];
}

/** Names a schedule in a request. Without `tenant`, the key's own counts. */
export interface RequestedSchedule {
  readonly id: string;
  readonly tenant: string | undefined;
}

/** Selects a page of schedules. */
export interface ScheduleSearch {
  readonly limit: number;
  readonly cursor?: string;
  readonly topic?: string;
  readonly tenant?: string;
}

/** @throws TenantForbidden */
export const nameFor = (principal: Principal, { id, tenant }: RequestedSchedule): ScheduleName => ({
  id,
  tenant: tenantFor(principal, tenant),
});

/** @throws ScheduleNotFound also if the key is limited to other topics */
export function visible<Found extends Schedule>(
  principal: Principal,
  id: string,
  found: Found | undefined,
): Found {
  if (found === undefined || !seesTopic(principal, found.topic)) throw new ScheduleNotFound(id);
  return found;
}

/** Adds the next runs. */
export const shown = (schedule: InspectedSchedule): ShownSchedule => ({
  ...schedule,
  nextRuns: upcomingRuns(schedule, SHOWN_RUNS),
});

/** Shows schedules to keys. */
@Injectable()
export class InspectSchedules {
  constructor(private readonly store: ScheduleStore) {}

  /** @throws TenantForbidden, ScheduleNotFound */
  async get(principal: Principal, requested: RequestedSchedule): Promise<ShownSchedule> {
    const found = await this.store.find(nameFor(principal, requested));
    return shown(visible(principal, requested.id, found));
  }

  /** Lists the schedules within the key's limits. @throws CursorInvalid */
  async list(principal: Principal, search: ScheduleSearch): Promise<Page<ShownSchedule>> {
    const { topic, tenant = principal.tenant } = search;
    const allowed = principal.topics;
    const topics = topic === undefined ? allowed : (allowed ?? [topic]).filter((t) => t === topic);
    const page = await readPage(search, ORDER, async (count, after = { id: '', tenant: '' }) =>
      seesTenant(principal, tenant) ? this.store.list({ tenant, topics }, after, count) : [],
    );
    const data: ShownSchedule[] = [];
    for (const row of page.data) {
      // Five runs take a millisecond or more, and a whole page must not stop the process.
      await setImmediate();
      data.push(shown(row));
    }
    return { ...page, data };
  }
}
