import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { actionRecorded } from '#kafka/contracts/audit.contracts.js';
import type { Reencryption } from '#kafka/contracts/encryption.contracts.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { ReportTopic } from '#kits/telemetry/attempt-log/report-topic.js';
import { sleep } from '#lib/async/wait.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { fingerprintOf } from '#lib/encryption/key-ring.js';
import { ReportStore } from '../persistence/report.store.js';

const WAIT_MS = 5_000;
const POLL_MS = 100;

/** Reports and audit entries in Kafka cannot be signed anew. Their key stays until they are stored. */
@Injectable()
export class AwaitMessages {
  constructor(
    @Inject(keysConfig.KEY) private readonly keys: ConfigType<typeof keysConfig>,
    private readonly core: TransportCore,
    private readonly reports: ReportTopic,
    private readonly store: ReportStore,
  ) {}

  /** Waits a few seconds for the messages from before the call, and counts the rest. @throws LogError */
  async execute(): Promise<Reencryption> {
    const { log, names } = this.core;
    const [topic, group] = [names.of(actionRecorded), names.group('activity')];
    await this.reports.ensure();
    const late = AbortSignal.timeout(WAIT_MS);
    const unread = await Promise.all([
      this.unreadIn(this.reports.name, late, async () => (await this.store.position()).offset),
      this.unreadIn(topic, late, (partition) =>
        log.admin.committedOffset(group, { topic, partition }),
      ),
    ]);
    const key = fingerprintOf(this.keys.encryptionKey);
    return { key, remaining: unread[0] + unread[1], unreadable: 0 };
  }

  private async unreadIn(
    topic: string,
    late: AbortSignal,
    positionOf: (partition: number) => Promise<number | undefined>,
  ): Promise<number> {
    const { admin } = this.core.log;
    const ends = await admin.offsets(topic, 'latest');
    const starts = await admin.offsets(topic, 'earliest');
    for (;;) {
      let unread = 0;
      for (const [partition, end] of ends) {
        const position = Math.max((await positionOf(partition)) ?? 0, starts.get(partition) ?? 0);
        unread += Math.max(0, end - position);
      }
      if (unread === 0 || late.aborted) return unread;
      await sleep(POLL_MS, late);
    }
  }
}
