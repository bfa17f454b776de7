import { Injectable, Logger } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';

import {
  KEEP_SUBSCRIPTIONS,
  OF_KNOWN_SUBSCRIPTION,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { messageOf } from '#lib/errors/message-of.js';

/** Stores which streams have watchers, so that their health does not ask for a reader. */
@Injectable()
export class WatchedStore {
  private readonly logger = new Logger('Health');
  private readonly stored = new Set<string>();

  constructor(
    @InjectDataSource('streams') private readonly dataSource: DataSource,
    failovers: FailoverWatch,
  ) {
    failovers.onFailover('streams', () => this.stored.clear());
  }

  /** Returns at once, because watchers need no database. After a failure, the next call stores it. */
  note(subscriptionUid: string): void {
    if (this.stored.has(subscriptionUid)) return;
    this.stored.add(subscriptionUid);
    this.dataSource
      .query(
        `WITH kept AS (${KEEP_SUBSCRIPTIONS})
         INSERT INTO watched SELECT * FROM (SELECT $1::uuid) AS w (subscription_uid)
         WHERE ${OF_KNOWN_SUBSCRIPTION} ON CONFLICT DO NOTHING`,
        [subscriptionUid],
      )
      .catch((error: unknown) => {
        this.stored.delete(subscriptionUid);
        this.logger.warn(`A stream with watchers may show as stalled: ${messageOf(error)}`);
      });
  }
}
