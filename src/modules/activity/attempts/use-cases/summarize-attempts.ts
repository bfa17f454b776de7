import { Injectable } from '@nestjs/common';

import type { summarizeAttempts } from '#kafka/contracts/activity.contracts.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { AttemptLog } from '../domain/attempt.js';

/** Finds the number, the start and the end of each event's newest attempt. */
@Injectable()
export class SummarizeAttempts {
  constructor(private readonly log: AttemptLog) {}

  /** @throws DatabaseUnavailable */
  async execute({ subscriptionUid, events }: RequestOf<typeof summarizeAttempts>) {
    const attemptsOf = await this.log.ofEvents(events, [subscriptionUid]);
    return events.map(({ since = '', ...position }) => {
      const last = attemptsOf(position, subscriptionUid).at(-1);
      if (last?.number == null || last.at <= since) return null;
      const { status, number: attempts, at: finishedAt, durationMs } = last;
      const startedAt =
        durationMs === null
          ? undefined
          : new Date(Date.parse(finishedAt) - durationMs).toISOString();
      return { status, attempts, startedAt, finishedAt };
    });
  }
}
