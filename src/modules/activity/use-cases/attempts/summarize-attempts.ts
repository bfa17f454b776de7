import { Injectable } from '@nestjs/common';

import type { summarizeAttempts } from '#kafka/contracts/activity.contracts.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { AttemptLog } from '../../domain/attempts/attempt.js';

/** Finds the start, the end and the number of attempts of each event's newest run. */
@Injectable()
export class SummarizeAttempts {
  constructor(private readonly log: AttemptLog) {}

  /** @throws DatabaseUnavailable */
  async execute({ subscriptionUid, events }: RequestOf<typeof summarizeAttempts>) {
    const attemptsOf = await this.log.ofEvents(events, [subscriptionUid]);
    return events.map(({ since = '', ...position }) => {
      const attempts = attemptsOf(position, subscriptionUid).filter(({ at }) => at > since);
      const last = attempts.at(-1);
      if (last?.number == null) return null;
      // A replay, or the retry of a dead job, counts from 1 again.
      const first = attempts.findLast(({ number }) => number === 1);
      const startedAt = first?.durationMs == null ? null : Date.parse(first.at) - first.durationMs;
      return {
        status: last.status,
        attempts: last.number,
        startedAt,
        finishedAt: Date.parse(last.at),
      };
    });
  }
}
