import { Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { ScheduleStore } from '../persistence/schedule.store.js';

/**
 * Names what will fail when a topic has got `requireTenant`, because it may not be due for months.
 * The catalog does not know schedules, so it cannot refuse the change
 * (docs/design/access.md#topics-and-tenants).
 */
@Injectable()
export class WarnOfMissingTenants implements OnApplicationBootstrap {
  private readonly logger = new Logger('Scheduler');

  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly store: ScheduleStore,
  ) {}

  onApplicationBootstrap(): void {
    this.topics.onChange((_, topic, previous) => {
      if (!topic?.requireTenant || previous?.requireTenant) return;
      this.execute(topic.name).catch((error: unknown) =>
        this.logger.warn(`The schedules of ${topic.name} were not checked: ${messageOf(error)}`),
      );
    });
  }

  private async execute(topic: string): Promise<void> {
    const { ids, waiting } = await this.store.withoutTenant(topic);
    const since = `The topic ${topic} requires a tenant`;
    if (ids.length > 0)
      this.logger.warn(`${since}, so the runs of these schedules will fail: ${ids.join(', ')}.`);
    if (waiting > 0)
      this.logger.warn(`${since}, so ${waiting} of its scheduled events will fail when due.`);
  }
}
