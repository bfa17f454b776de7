import { Inject, Injectable } from '@nestjs/common';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { DELIVERY_POLICIES } from '#engine/delivery-module.options.js';
import { unpackOverflow } from '#engine/persistence/lanes.js';
import type { DeliveryPolicies } from '#engine/runtime/ports.js';
import type { ReadEvent } from '#engine/runtime/read-event.js';
import { laneStatus, runOfRow, type LaneStatusRow } from '#engine/status/lane-status.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import { holderOf } from '#kits/auth/holder.js';
import { tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { briefError, startOffsetOf } from '#kits/subscriptions/domain/delivery-status.js';
import { provenStatus } from '#kits/subscriptions/domain/proven-status.js';
import { KindStore } from '#kits/subscriptions/persistence/kind.store.js';
import { boundsOf } from '#kits/subscriptions/positions/topic-ends.js';
import { ExpiredNotListed } from '#kits/subscriptions/subscription.errors.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import type { ListQuestion, ListState } from '#model/deliveries/lease-shapes.js';
import { isUnfinished } from '#model/deliveries/public-state.js';
import type { Priority } from '#model/events/priority.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { decodeListCursor, encodeListCursor, isNewestFirst } from '../domain/job-list.js';
import { jobEventOf, type JobFacts } from '../domain/job-view.js';
import type { LaneListing } from '../leasing/core/lane-listing.js';
import { withLive } from '../leasing/core/live-status.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';
import { hasOverflow, selector, topicIdOf } from '../leasing/runtime/list-candidates.js';
import { nextWalk, PartitionWalk, type Step } from '../leasing/runtime/partition-walk.js';
import { ListingStore } from '../persistence/listing.store.js';
import { AskOwners } from './ask-owners.js';
import { isWithheld } from './job-json.js';
import { ShowJobs } from './show-jobs.js';

/** Limits of one request. The known jobs of all partitions must fit into an owner's reply. */
const MOST = { ms: 1_000, pageBytes: 2_000_000, known: 2_000 };
/** Deliveries share the thread, so it is free after this many steps. */
const STEPS_PER_TURN = 500;
/** One statement reads the statuses of at least this many candidates, also for a small page. */
const FEWEST_STATUSES = 50;

/** Selects a page of a queue's jobs. */
export interface ListRequest {
  readonly state: ListState;
  readonly type?: string;
  readonly tenant?: string;
  readonly key?: string;
  readonly priority?: Priority;
  /** The id of a failure group. */
  readonly group?: string;
  readonly limit: number;
  readonly cursor?: string;
}

/** A job of a page, with its event. */
export interface ListedJob extends JobFacts {
  readonly read: ReadEvent;
  /** Whether only the log has it, so that its status does not consider its delay. */
  readonly isUnread: boolean;
}

/** Whether the owners select a list's candidates. The other lists need only rows and the log. */
const needsOwners = ({ state, group }: ListRequest): boolean =>
  group === undefined && (state === 'completed' || !isNewestFirst(state));

/** A candidate's status, with what the list has seen of it in memory or in its row. */
function listedStatus(
  { state, group }: ListRequest,
  { known }: Step,
  stored: DeliveryStatus,
): DeliveryStatus {
  const { live, letter } = known ?? {};
  // A short run may be over already.
  if (live && (state === 'running' || isUnfinished(stored.state))) return withLive(stored, live);
  if (!letter || (state !== 'dead' && !group)) return stored;
  // A dead letter outlasts a replay, and the stored status then describes a later run.
  const isOwn =
    stored.state === 'dead' && stored.isTracked && stored.deadLetterId === letter.deadLetterId;
  return isOwn
    ? stored
    : { ...runOfRow(letter), state: 'dead', isTracked: true, error: briefError(letter.error) };
}

/** Lists a queue's jobs, without leasing them (docs/design/engine.md#job-states-and-lists). */
@Injectable()
export class ListJobs {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(DELIVERY_POLICIES) private readonly policies: DeliveryPolicies,
    private readonly access: QueueAccess,
    private readonly owners: QueueOwners,
    private readonly store: ListingStore,
    private readonly kind: KindStore,
    private readonly decoder: RecordDecoder,
    private readonly quotas: Quotas,
    private readonly live: AskOwners,
    private readonly show: ShowJobs,
  ) {}

  /**
   * @returns the JSON of a page
   * @throws ExpiredNotListed, CursorInvalid, TenantForbidden, ShareUsedUp, OwnerUnavailable, LogUnavailable,
   *   RegistryUnavailable, DatabaseUnavailable, and the errors of `QueueAccess.require`
   */
  async execute(principal: Principal, id: string, request: ListRequest, gone: AbortSignal) {
    const queue = await this.access.require(principal, id);
    tenantFor(principal, request.tenant);
    if (request.state === 'expired') throw new ExpiredNotListed(id);
    return this.quotas.scan(holderOf(principal), gone, async () => {
      const { jobs, cursor = null } = await this.find(principal, queue, request, gone);
      const shown = await this.show.execute(principal, queue, jobs);
      return `{"data":[${shown.join()}],"nextCursor":${JSON.stringify(cursor)}}`;
    });
  }

  /**
   * The jobs of a page, for a caller that has checked the rights and holds a share of `scans`.
   * @throws like `execute`
   */
  async find(
    principal: Principal,
    queue: SubscriptionState,
    request: ListRequest,
    gone: AbortSignal,
  ): Promise<{ jobs: ListedJob[]; cursor: string | undefined }> {
    let endsAt = Infinity;
    const isOver = () => gone.aborted || this.clock.monotonicMs() > endsAt;
    for (let { cursor } = request; ;) {
      const { walks, after } = await this.open(queue, { ...request, cursor });
      try {
        // No walk may open a reader after the others are closed.
        const starting = walks.map((walk) => walk.advance());
        await Promise.allSettled(starting);
        await Promise.all(starting);
        // The time starts here, or a slow owner would leave none for the search.
        endsAt = Math.min(endsAt, this.clock.monotonicMs() + MOST.ms);
        const { data, hasMore } = await this.fill(principal, queue, request, walks, after, isOver);
        cursor = hasMore ? encodeListCursor(request.state, after) : undefined;
        // A filter may have rejected all known jobs of this round.
        if (!hasMore || data.length > 0 || isOver()) return { jobs: data, cursor };
      } finally {
        await Promise.all(walks.map((walk) => walk.close()));
      }
    }
  }

  private async open(queue: SubscriptionState, request: ListRequest) {
    const { state, cursor, limit, group, ...only } = request;
    const { uid, topic } = queue;
    const { starts, ends } = await boundsOf(this.log, topic, 'latest');
    if (!starts || !ends) return { walks: [], after: [] };
    const { topicId, offsets } = ends;
    const after = decodeListCursor(state, offsets.size, cursor);
    const isFiltered = (only.type ?? only.tenant ?? only.key ?? only.priority) !== undefined;
    const count = Math.min(Math.ceil(MOST.known / after.length), isFiltered ? Infinity : limit + 1);
    const question = { state, after, count };
    // The rows come second, because a job leaves memory only when its row is stored.
    const lanes = needsOwners(request) ? await this.askOwners(uid, question) : [];
    const logStart = (partition: number) => starts.offsets.get(partition) ?? 0;
    // The list of all jobs needs rows only for the events that have left the log.
    const before =
      state === 'all' && !group
        ? after.map((at, partition) => Math.min(at, logStart(partition)))
        : after;
    const rows = await this.store.rows(
      uid,
      { ...question, after: before },
      { now: this.clock.now(), topicId, group },
    );
    const readsLog = !group && state !== 'dead' && state !== 'cancelled';
    const sought =
      readsLog && isNewestFirst(state) && (await this.store.soughtOffsets(uid, topicId));
    // A seek has skipped only the jobs before its target.
    const lastOnes = state === 'skipped' && sought;
    // The walks start together, but take turns at one connection.
    let loading: ReturnType<ListingStore['records']> = Promise.resolve([]);
    const walks = Array.from(offsets, ([partition, end]) => {
      const to = readsLog ? Math.min(end, lastOnes ? (lastOnes.get(partition) ?? 0) : end) : 0;
      const address = { topic, topicId, partition };
      const start = startOffsetOf(queue, address);
      const first = sought ? Math.min(start, sought.get(partition) ?? start) : 0;
      return new PartitionWalk(
        this.log,
        {
          address,
          lane: lanes.find((each) => each.partition === partition) ?? {
            partition,
            known: [],
            others: [],
            edge: to,
          },
          rows: rows.filter((each) => each.partition === partition),
          bounds: { from: Math.max(first, logStart(partition)), to },
          keptRecords: (known, maxBytes) =>
            (loading = loading.then(() => this.store.records(uid, partition, known, maxBytes))),
        },
        question,
      );
    });
    return { walks, after };
  }

  private async askOwners(uid: string, question: ListQuestion): Promise<LaneListing[]> {
    const lists = await this.owners
      .of(uid)
      .withAll<LaneListing[]>((owner) =>
        'send' in owner ? owner.send({ name: 'list', question }) : owner.list(question),
      );
    return lists.flat();
  }

  /** Fills a page, and moves `after` past the offsets that it has dealt with. */
  private async fill(
    principal: Principal,
    queue: SubscriptionState,
    request: ListRequest,
    walks: readonly PartitionWalk[],
    after: number[],
    isOver: () => boolean,
  ) {
    const { state, limit } = request;
    const data: ListedJob[] = [];
    let bytes = 0;
    for await (const steps of this.batches(queue, request, walks, isOver)) {
      const statuses = await this.statusesOf(queue, request, steps);
      for (const step of steps) {
        const found = statuses.get(step);
        const isListed =
          found &&
          !isWithheld(principal, found.status) &&
          (state === 'all' || found.status.state === state);
        if (isListed) {
          // After a replay, two dead letters can have one offset. No cursor lies between them.
          const isTwin = after[step.partition] === step.offset;
          if (!isTwin && (data.length >= limit || bytes > MOST.pageBytes))
            return { data, hasMore: true };
          const { position, status } = found;
          const job = jobEventOf(queue, step.read!.event, step.read!, position);
          data.push({
            ...job,
            status,
            debug: step.known?.debug,
            read: step.read!,
            isUnread: !step.known,
          });
          bytes += job.dataJson.length + JSON.stringify([job.names, status, step.known]).length;
        }
        after[step.partition] = step.offset;
      }
      if (data.length >= limit) break;
    }
    return { data, hasMore: walks.some(({ head, isCut }) => isCut || head) };
  }

  /** The steps of all partitions, until the time is up. Only those that match keep their event. */
  private async *batches(
    queue: SubscriptionState,
    request: ListRequest,
    walks: readonly PartitionWalk[],
    isOver: () => boolean,
  ): AsyncGenerator<Step[]> {
    const select = selector(this.decoder, queue, request);
    const wanted = Math.max(request.limit + 1, FEWEST_STATUSES);
    let [steps, found, bytes]: [Step[], number, number] = [[], 0, 0];
    for (let walk; (walk = nextWalk(walks, isNewestFirst(request.state)));) {
      for (const { offset } = walk.head!; walk.head?.offset === offset; await walk.advance()) {
        const read = await select(walk.head);
        steps.push({ ...walk.head, read });
        if (read) [found, bytes] = [found + 1, bytes + read.bytes];
      }
      // Matching steps go on to the end of their batch, so a plain page is whole.
      if (!steps.at(-1)!.read && isOver()) break;
      if (found < wanted && bytes <= MOST.pageBytes && steps.length <= STEPS_PER_TURN) continue;
      if (isOver()) break;
      yield steps;
      [steps, found, bytes] = [[], 0, 0];
      await nextTurn();
    }
    yield steps;
  }

  private async statusesOf(queue: SubscriptionState, request: ListRequest, steps: readonly Step[]) {
    const { uid: subscriptionUid, topic } = queue;
    const asked = steps.flatMap((step) => {
      const topicId = step.read && topicIdOf(step.read);
      return topicId === undefined ? [] : { ...step, step, subscriptionUid, topic, topicId };
    });
    const read = (some: readonly (Step & StatusAddress)[]) => this.storedStatuses(queue, some);
    const statuses = await (needsOwners(request) ? read(asked) : this.live.execute(asked, read));
    return new Map(
      asked.map(({ step, topicId, partition, offset }, at) => {
        const position = { topic, topicId, partition, offset };
        return [step, { position, status: listedStatus(request, step, statuses[at]!) }];
      }),
    );
  }

  /**
   * Unlike `InspectSubscriptions`, this already has the events, so it need not read those in
   * overflow ranges from the log again.
   */
  private async storedStatuses(
    subscription: SubscriptionState,
    asked: readonly (Step & StatusAddress)[],
  ) {
    const rows = (asked.length > 0 ? await this.kind.statusRows(asked) : []) as LaneStatusRow[];
    const policy = this.policies.policyOf(subscription);
    const now = this.clock.now().getTime();
    return asked.map((position, at): DeliveryStatus => {
      const row = rows[at]!;
      const { leaderEpoch } = position.read!;
      const isInOverflow =
        !!row.overflow && hasOverflow(position.read!, unpackOverflow(row.overflow));
      const status = laneStatus({ subscription, policy, position, isInOverflow, now }, row);
      const truncatedAt = row.truncatedAt?.toISOString();
      return provenStatus(subscription, { position, leaderEpoch }, { ...status, truncatedAt });
    });
  }
}
