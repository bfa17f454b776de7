import { Inject, Injectable, Logger } from '@nestjs/common';

import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import {
  healthMessageOf,
  applyTally,
  Tally,
  type ActivityUpdate,
} from '../domain/source-activity.js';
import type { Source } from '../domain/source.js';
import { ActivityStore } from '../persistence/activity.store.js';
import { SourceStore } from '../persistence/source.store.js';

const SAVE_EVERY_MS = 1_000;
const LAST_SAVE_WITHIN_MS = 2_000;

type Tallies = Map<string, Tally>;

/**
 * Counts the requests of sources in memory. One transaction a second saves them all, so a flood
 * costs Postgres no more than a trickle. It also announces that a source fails or has recovered.
 */
@Injectable()
export class RecordActivity {
  private readonly logger = new Logger('Sources');
  private counting: Tallies = new Map();
  /** After a failure, these come first, so that tallies are applied in their order. */
  private saving: Tallies = new Map();
  private readonly task = this.tasks.add({
    name: 'Saving the activity of sources',
    pauseMs: () => SAVE_EVERY_MS,
    run: () => this.saveAll(),
    isNeeded: () => this.counting.size + this.saving.size > 0,
    lastSaveMs: LAST_SAVE_WITHIN_MS,
  });

  constructor(
    @InjectUnitOfWork('sources') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly sources: SourceStore,
    private readonly store: ActivityStore,
    private readonly tasks: TaskRunner,
  ) {}

  /** The tally of a source. Use it at once: the next save takes it away. */
  tallyOf(uid: string): Tally {
    let tally = this.counting.get(uid);
    if (tally === undefined) {
      this.counting.set(uid, (tally = new Tally()));
      this.task.start();
    }
    return tally;
  }

  private async saveAll(): Promise<void> {
    await this.save();
    [this.saving, this.counting] = [this.counting, this.saving];
    await this.save();
  }

  private async save(): Promise<void> {
    const { saving } = this;
    if (saving.size === 0) return;
    await this.unitOfWork.runWithoutWaiting(async (tx) => {
      const sources = await this.sources.lockAll(tx.manager, [...saving.keys()]);
      const now = this.clock.now();
      const changes = sources.map((source) => {
        const tally = saving.get(source.uid)!;
        const update = applyTally(source.activity, tally, source.version, now.getTime());
        this.announce(tx, source, update, now);
        return { uid: source.uid, activity: update.activity, refusals: tally.refusals };
      });
      await this.store.save(tx.manager, changes);
    });
    saving.clear();
  }

  private announce(
    tx: UnitOfWorkTransaction,
    source: Source,
    update: ActivityUpdate,
    now: Date,
  ): void {
    if (update.news === undefined) return;
    const { uid, id, topic, tenant } = source;
    const reason = update.activity.reason ?? undefined;
    const incident = { type: update.news, at: now.toISOString(), uid, id, topic, tenant, reason };
    tx.publishEvent(incidentReported, uid, incident);
    if (reason === undefined) this.logger.log(`The source ${id} accepts requests again.`);
    else this.logger.warn(`The source ${id} fails. ${healthMessageOf(reason)}`);
  }
}
