import { Inject, Injectable, Logger } from '@nestjs/common';
import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';
import { CachedReading } from '#lib/async/cached-reading.js';

import type { BacklogPage } from '#kafka/contracts/backlog.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { Backlog } from '#model/deliveries/backlog.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import type { Alike } from '../../reading/visible-subscriptions.js';

/** The backlogs of all tenants by uid, and the kinds whose module did not answer. */
export interface Survey {
  readonly backlogs: ReadonlyMap<string, Backlog>;
  readonly unavailable: readonly SubscriptionKind[];
}

/** The members of a group that have a backlog. */
export function withBacklogIn(
  { members }: Alike,
  { backlogs }: Pick<Survey, 'backlogs'>,
): readonly SubscriptionState[] {
  const uids = [...(members.size <= backlogs.size ? members : backlogs).keys()];
  return uids.filter((uid) => backlogs.has(uid)).flatMap((uid) => members.get(uid) ?? []);
}

/** Those subscriptions that are halted or have a backlog. All others are healthy and empty. */
export const notableIn = (
  groups: readonly Alike[],
  survey: Pick<Survey, 'backlogs'>,
): readonly SubscriptionState[] =>
  groups.flatMap((group) =>
    group.first.status === 'active' ? withBacklogIn(group, survey) : [...group.members.values()],
  );

/** Asks the delivery kinds for their backlogs. */
@Injectable()
export class SurveyBacklogs {
  private readonly logger = new Logger('Counters');
  private readonly readings: readonly (readonly [
    SubscriptionKind,
    CachedReading<readonly Backlog[]>,
  ])[];

  constructor(
    @Inject(CLOCK) clock: Clock,
    @InjectRequestClient('activity') private readonly client: RequestClient,
  ) {
    this.readings = subscriptionKinds.map((kind) => [
      kind,
      new CachedReading(() => this.ask(kind), {
        clock,
        onError: (error) =>
          this.logger.warn(
            `The lag of ${requestsByKind[kind].backlogs.owner} is unknown: ${String(error)}`,
          ),
      }),
    ]);
  }

  /** Asks only the kinds of these subscriptions. Never rejects. @param age see CachedReading */
  async execute(
    subscriptions: readonly SubscriptionState[],
    age: 'fresh' | 'recent',
  ): Promise<Survey> {
    const asked = this.readings.filter(([kind]) =>
      subscriptions.some((each) => each.kind === kind),
    );
    const answers = await Promise.all(asked.map(([, reading]) => reading[age]()));
    return {
      backlogs: new Map(answers.flatMap((list) => list ?? []).map((each) => [each.uid, each])),
      unavailable: asked.filter((_, index) => answers[index] === undefined).map(([kind]) => kind),
    };
  }

  private async ask(kind: SubscriptionKind): Promise<readonly Backlog[]> {
    const backlogs: Backlog[] = [];
    let after: string | null = null;
    do {
      const page: BacklogPage = await this.client.request(requestsByKind[kind].backlogs, { after });
      backlogs.push(...page.backlogs);
      after = page.next;
    } while (after !== null);
    return backlogs;
  }
}
