import { Injectable } from '@nestjs/common';

import { locateScheduledEvents } from '#kafka/contracts/scheduler.contracts.js';
import { MAX_RESULTS_BYTES, MAX_STATUSES } from '#kafka/contracts/status-requests.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { RemoteError } from '#kafka/transport/transport.errors.js';
import { holderOf } from '#kits/auth/holder.js';
import {
  hasScope,
  mayPublishTo,
  requirePublishing,
  requireScope,
  seesTopic,
} from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { checkPeriodMs, REVIEW_EVERY_MS, StatusWaiter } from '#kits/status-waits/status-waiter.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import { EventNotFound } from '#model/events/topic.errors.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { ReadableTopics } from '../../reading/readable-topics.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import type { EventDelivery } from '../domain/event-delivery.js';
import { isWanted } from '../domain/publisher-view.js';
import { awaitsLog, type CutStatus, type EventWait } from './event-wait.js';
import { GetEventDeliveries, shownTo } from './get-event-deliveries.js';
import { OpenWaits } from './open-waits.js';

/** The pause before an event's deliveries are read again, if the last read did not end the wait. */
const ASK_AGAIN_MS = 250;
/** So many pauses give the attempt log time to show a success, or a removed dead letter's error. */
const PAUSES_FOR_LOG = 8;
/** An unanswered wait stays open this long after its response, for the caller's next request. */
const KEEP_MS = 2_000;
/** The time that a request without `waitSeconds` gives the modules for the present statuses. */
const LOOK_SECONDS = 2;
/** Each costs requests to the modules, and can have large results. */
const FULL_READS_PER_RESPONSE = 16;
/**
 * No further full read of an event's deliveries begins after this time, because the response's
 * other answers wait for it.
 */
const FULL_READS_WITHIN_MS = 500;
/** The requests for large results that one response may need. They run side by side. */
const READS_PER_RESPONSE = 5;

/** A caller's wait for an event. Without a position, the event is a scheduled one. */
interface Asked extends Partial<ChosenEvent> {
  readonly id: string;
  readonly messageId?: string;
}

/** A caller's waits for events of one topic. */
export interface WaitsRequest {
  readonly principal: Principal;
  readonly topic: string;
  readonly waits: readonly Asked[];
  /** Ids, separated by commas. */
  readonly subscription: string | undefined;
  readonly waitSeconds: number;
  /** Aborts when the caller has left. */
  readonly gone: AbortSignal;
  /** The caller may learn only of the events that its queues want. */
  readonly isConsumer?: true;
}

/** The end of a wait, or its present state. */
export interface WaitAnswer {
  readonly id: string;
  readonly finished: boolean;
  readonly outcomes: readonly EventDelivery[];
  readonly error?: MillraceError;
}

/** The progress of one wait. It belongs to one request at a time. */
interface Entry {
  readonly asked: Asked;
  /** Undefined: the scheduler still has the event. */
  at: ChosenEvent | undefined;
  wait?: EventWait;
  /** Gives back all that the entry holds. */
  close?: () => void;
  /** The earliest time for its next question to another module, in monotonic milliseconds. */
  dueAt: number;
  pauses: number;
  answer?: Omit<WaitAnswer, 'id'>;
}

const CONSUMER_SCOPES: Principal['scopes'] = new Set(['consume', 'publish']);
const UNFINISHED = { finished: false, outcomes: [] } as const;

/** Gives an error to its own wait, so that the other waits of the request go on. */
async function alone(entry: Entry, work: () => unknown): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof MillraceError)) throw error;
    entry.answer = { ...UNFINISHED, error };
  }
}

/**
 * Waits for many events, and returns as soon as some are finished
 * (docs/design/activity.md#waiting-for-an-event).
 */
@Injectable()
export class AwaitEvents {
  /** By the wait's id. This only saves work: any process can open the wait again. */
  private readonly kept = new Map<string, { readonly entry: Entry; readonly scope: string }>();

  constructor(
    @InjectRequestClient('activity') private readonly client: RequestClient,
    private readonly topics: ReadableTopics,
    private readonly subscriptions: VisibleSubscriptions,
    private readonly getDeliveries: GetEventDeliveries,
    private readonly modules: DeliveryModules,
    private readonly waits: OpenWaits,
    private readonly waiter: StatusWaiter,
    private readonly quotas: Quotas,
  ) {}

  /** @throws ScopeMissing, SubscriptionForbidden, SubscriptionNotFound, TopicForbidden, TopicNotFound, ShareUsedUp, KeyInvalid, KeyExpired, LogUnavailable, RequestTimedOut */
  async execute(original: WaitsRequest): Promise<readonly WaitAnswer[]> {
    const request = await this.admitConsumer(original);
    const { principal, topic, subscription, waitSeconds, gone } = request;
    return this.quotas.during('readers', holderOf(principal), async () => {
      const { uid } = await this.topics.require(principal, topic);
      const scope = JSON.stringify([principal, uid, subscription, waitSeconds > 0]);
      const entries = request.waits.map((asked) => this.resume(asked, scope));
      try {
        await this.advance(request, uid, entries);
        return entries.flatMap(({ asked: { id }, answer }) => (answer ? { id, ...answer } : []));
      } finally {
        this.keep(entries, scope, waitSeconds > 0 && !gone.aborted);
      }
    });
  }

  /** A key that consumes all the named queues could receive their jobs, so it may wait like their publisher. */
  private async admitConsumer(request: WaitsRequest): Promise<WaitsRequest> {
    const { principal, topic, subscription } = request;
    const isPublisher = hasScope(principal, 'publish') && mayPublishTo(principal, topic);
    if ((hasScope(principal, 'manage') || isPublisher) && seesTopic(principal, topic))
      return request;
    if (subscription === undefined || !hasScope(principal, 'consume')) {
      if (!hasScope(principal, 'manage')) requireScope(principal, 'publish');
      return request;
    }
    for (const id of subscription.split(',')) {
      const queue = await this.subscriptions.require(principal, id);
      if (queue.kind !== 'queue' || queue.topic !== topic)
        throw new SubscriptionNotFound(id, 'queue');
    }
    const rights = { scopes: CONSUMER_SCOPES, topics: [topic], publishTopics: [topic] };
    return { ...request, principal: { ...principal, ...rights }, isConsumer: true };
  }

  /** Continues a wait only for the same caller and the same question. */
  private resume(asked: Asked, scope: string): Entry {
    const { id, partition = 0, offset } = asked;
    const kept = this.kept.get(id);
    const fields = ['partition', 'offset', 'messageId'] as const;
    if (kept?.scope !== scope || fields.some((field) => kept.entry.asked[field] !== asked[field]))
      return {
        asked,
        at: offset === undefined ? undefined : { partition, offset },
        dueAt: 0,
        pauses: 0,
      };
    this.kept.delete(id);
    return kept.entry;
  }

  private keep(entries: readonly Entry[], scope: string, mayReturn: boolean): void {
    const own = entries.map((entry) => ({ entry, scope }));
    for (const each of own) {
      const { asked, answer, close } = each.entry;
      if (mayReturn && close && !answer && !this.kept.has(asked.id)) this.kept.set(asked.id, each);
      else close?.();
    }
    setTimeout(() => {
      for (const { entry } of own.filter((each) => this.kept.get(each.entry.asked.id) === each)) {
        this.kept.delete(entry.asked.id);
        entry.close?.();
      }
    }, KEEP_MS).unref();
  }

  private async advance(request: WaitsRequest, topicUid: string, entries: readonly Entry[]) {
    const { principal, waitSeconds, gone } = request;
    const leftMs = this.waiter.countdown(waitSeconds || LOOK_SECONDS, gone);
    const wakeUp = new WakeUp();
    const wake = () => wakeUp.wake();
    for (;;) {
      const open = () => entries.filter(({ answer }) => !answer);
      await this.locateScheduled(
        request,
        topicUid,
        open().filter(({ at }) => !at),
      );
      await this.open(
        request,
        open().filter(({ at, wait }) => at && (!wait || this.waits.isOutdated(wait))),
      );
      for (const { wait } of entries) if (wait) wait.onReady = wake;
      const [now, isOver] = [performance.now(), leftMs() === 0];
      const isAnswerable = ({ wait, dueAt }: Entry) => wait?.isReady && dueAt <= now;
      if (waitSeconds > 0) await this.answer(request, open().filter(isAnswerable));
      else if (isOver || open().every(isAnswerable)) return this.answer(request, open());
      this.waits.requireKey(principal);
      if (isOver || (waitSeconds > 0 && entries.some(({ answer }) => answer))) return;
      const timed = open().filter(({ wait }) => waitSeconds > 0 && (!wait || wait.isReady));
      const pauses = timed.map(({ dueAt }) => Math.max(1, dueAt - performance.now()));
      await wakeUp.wait(Math.min(leftMs(), REVIEW_EVERY_MS, ...pauses), gone);
    }
  }

  /** Asks at an event's time. A user can move or cancel it, so it also asks with the slow check. */
  private async locateScheduled(request: WaitsRequest, topicUid: string, all: readonly Entry[]) {
    const { principal, topic, waitSeconds } = request;
    const due = all.filter(({ dueAt }) => dueAt <= performance.now());
    if (due.length === 0) return;
    if (!hasScope(principal, 'manage')) requirePublishing(principal, topic);
    const messageIds = due.map((entry) => entry.asked.messageId!);
    const asked = { topicUid, tenant: principal.tenant, messageIds };
    const { events } = await this.client.request(locateScheduledEvents, asked);
    const [now, holder] = [performance.now(), holderOf(principal)];
    const periodMs = checkPeriodMs(this.quotas.of('event_waits').usedBy(holder));
    for (const [index, entry] of due.entries())
      await alone(entry, () => {
        const { at, error, dueInMs = 0 } = events[index]!;
        if (error) throw new RemoteError({ ...error, details: {} });
        entry.at = at;
        if (at) return;
        if (waitSeconds === 0) entry.answer = UNFINISHED;
        else entry.close ??= this.waits.hold(holder, 1);
        // The pauses of a late event grow. Rounding lets events of similar times share a question.
        entry.dueAt = Math.ceil((now + Math.min(periodMs, Math.abs(dueInMs))) / 50) * 50;
      });
  }

  private async open(request: WaitsRequest, entries: readonly Entry[]): Promise<void> {
    const { principal, topic, subscription, waitSeconds, gone } = request;
    if (entries.length === 0) return;
    const inLogOrder = entries.toSorted(
      ({ at: a }, { at: b }) => a!.partition - b!.partition || a!.offset - b!.offset,
    );
    await this.quotas.scan(holderOf(principal), gone, async () => {
      const find = await this.getDeliveries.finder(
        principal,
        topic,
        inLogOrder.map(({ at }) => at!),
        subscription,
      );
      for (const entry of inLogOrder)
        await alone(entry, async () => {
          const found = await find(entry.at!, entry.asked.messageId);
          entry.close?.();
          entry.wait = this.waits.open(principal, found, { subscription }, waitSeconds > 0);
          entry.close = entry.wait.close.bind(entry.wait);
          if (request.isConsumer && !entry.wait.targets.some(isWanted)) throw new EventNotFound();
        });
    });
  }

  private async answer(request: WaitsRequest, entries: readonly Entry[]): Promise<void> {
    const { principal, subscription, waitSeconds } = request;
    const inTurn = entries.toSorted((a, b) => a.dueAt - b.dueAt);
    if (waitSeconds === 0) await this.askOwners(entries);
    const known = await this.outcomesFromStatuses(request, inTurn);
    let fullReadsLeft = FULL_READS_PER_RESPONSE;
    const until = performance.now() + FULL_READS_WITHIN_MS;
    for (const entry of inTurn) {
      const [wait, outcomes] = [entry.wait!, known.get(entry)];
      if (
        !outcomes &&
        (!wait.needsFullRead || (fullReadsLeft -= 1) < 0 || performance.now() > until)
      )
        continue;
      await alone(entry, async () => {
        const deliveries = (outcomes ?? (await this.readInFull(request, entry))).filter(
          (delivery) =>
            wait.counts(delivery) && (subscription || delivery.reason !== 'not-matched'),
        );
        const finished = wait.isReady && deliveries.every((delivery) => delivery.finished);
        const isEarly = (entry.pauses += 1) <= PAUSES_FOR_LOG;
        entry.dueAt = performance.now() + ASK_AGAIN_MS * (isEarly ? 1 : entry.pauses);
        if (waitSeconds > 0 && (!finished || (isEarly && deliveries.some(awaitsLog)))) return;
        const page = shownTo(principal, { data: deliveries, nextCursor: null }, true);
        entry.answer = { finished, outcomes: page.data };
      });
    }
  }

  /** Lets a look agree with the other views of a job. Without an answer, the stored state counts. */
  private async askOwners(entries: readonly Entry[]): Promise<void> {
    const jobs = entries.flatMap(({ wait }) => wait!.unfinishedJobs);
    for (const [job, status] of await this.modules.statusList(jobs, new Set())) job.correct(status);
  }

  /**
   * Reads large results together (docs/design/activity.md#waiting-for-an-event). It omits the waits
   * whose results must come later.
   */
  private async outcomesFromStatuses({ principal, gone }: WaitsRequest, entries: readonly Entry[]) {
    const reads: { bytes: number; cut: CutStatus[] }[] = [];
    const chosen = entries.filter(({ wait }) => {
      const { needsFullRead, cutBytes, cutStatuses } = wait!;
      if (needsFullRead || cutBytes === 0) return !needsFullRead;
      let read = reads.find(({ bytes }) => bytes + cutBytes <= MAX_RESULTS_BYTES);
      if (!read && reads.length === READS_PER_RESPONSE) return false;
      if (!read) reads.push((read = { bytes: 0, cut: [] }));
      read.bytes += cutBytes;
      read.cut.push(...cutStatuses);
      return true;
    });
    const readAll = () =>
      Promise.all(
        reads.map(({ cut }) => this.modules.statusList(cut, new Set(), { withValues: true })),
      );
    const lists = reads[0] ? await this.quotas.scan(holderOf(principal), gone, readAll) : [];
    const statuses = new Map(lists.flatMap((list) => [...list]));
    return new Map(chosen.map((entry) => [entry, entry.wait!.outcomesWith(statuses)]));
  }

  private readInFull(request: WaitsRequest, { asked, at, wait }: Entry) {
    const { principal, topic, gone } = request;
    return this.quotas.scan(holderOf(principal), gone, async () => {
      const find = await this.getDeliveries.finder(principal, topic, [at!], request.subscription);
      const { stored } = await find(at!, asked.messageId);
      const deliveries: EventDelivery[] = [];
      for (const [{ position }, targets] of wait!.byEvent) {
        const subscriptions = targets.map(({ subscription }) => subscription);
        for (const part of chunksOf(subscriptions, MAX_STATUSES))
          deliveries.push(
            ...(await this.getDeliveries.deliveriesOf(principal, part, stored, position)),
          );
      }
      return deliveries;
    });
  }
}
