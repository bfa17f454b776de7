import { MillraceError, messageOf } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { request } from '../http/request.js';
import { ensureQueue, requireFit, type QueueSettings } from '../queue/ensure-queue.js';
import type { WorkOptions } from '../work/options.js';
import type { Publishes } from '../work/publish-for.js';
import type { Heartbeat, Report } from './partition.js';

/** A heartbeat may take this long. When they have failed for as long, Millrace counts as away. */
export const AWAY_AFTER_MS = 4_000;
/** A rebalance, or a new owner in Millrace, hides an open circuit breaker for a few seconds. */
const RECOVERED_AFTER_MS = 6_000;

/** The message of anything that was thrown, with Millrace's code if it has one. */
export const explain = (error: unknown): string =>
  error instanceof MillraceError ? `${error.message} (${error.code})` : messageOf(error);

const isRefusal = (error: unknown): boolean =>
  error instanceof MillraceError && (error.status === 401 || error.status === 403);

/** The settings of a queue that its members obey while they read Kafka. */
export type QueueRules = Heartbeat['rules'];

/** What all queues of a consumer share. */
export interface QueueLink {
  readonly connection: Connection;
  /** For the events that handlers publish through their context. Tracers should see those. */
  readonly client: Publishes;
}

/** The queue of one topic, and what a consumer has last heard of it. It outlives rebalances. */
export class TopicQueue {
  /** Why members must not read Kafka in its place, in the words of the heartbeat's response. */
  reasonToWait: string | null;
  /** As Millrace has last told them. Until then, they are those that the service has asked for. */
  rules: QueueRules;
  /** A Millrace that tells no rules refuses the requests of Kafka first. */
  hasToldRules = false;
  /** Set from a failed heartbeat on. `how` is as for `Partition.failed`. */
  failure: { readonly since: number; readonly text: string; how?: 'away' | 'refused' } | undefined;
  /** When a heartbeat has last said that the circuit breaker is open. */
  #failingAt = -Infinity;
  #isPrepared = false;
  #isRechecking = false;

  constructor(
    readonly link: QueueLink,
    readonly id: string,
    readonly settings: QueueSettings & { readonly topic: string },
    readonly options: WorkOptions,
  ) {
    const limits = [
      'maxPerSecond',
      'perKey',
      'perTenant',
      'concurrency',
      'delaySeconds',
      'debounce',
    ] as const;
    const limit = limits.find((name) => settings[name]);
    this.reasonToWait = limit ? `has ${limit}` : null;
    const { ordering, retry } = settings;
    // Nothing is retried quickly before Millrace has answered.
    this.rules = {
      ordering: ordering ?? 'none',
      maxAttempts: retry?.maxAttempts ?? null,
      firstBackoffSeconds: Infinity,
    };
  }

  /** Whether its circuit breaker is open, or was until a moment ago. */
  get isFailing(): boolean {
    return performance.now() - this.#failingAt < RECOVERED_AFTER_MS;
  }

  /**
   * Creates the queue if it is missing, and checks that this consumer may use it. An outage, or a
   * topic that Millrace has not adopted, is no reason to keep the service down.
   * @returns false if the topic is one of Millrace's own, which can have no queue
   * @throws MillraceError if Millrace refuses the key or the settings
   */
  async prepare(seconds: number, clusterId: string | undefined): Promise<boolean> {
    try {
      await this.heartbeat([], clusterId, seconds * 1000);
      return true;
    } catch (error) {
      if (!(error instanceof MillraceError)) return true;
      const { code, transient, message: text } = error;
      if (code === 'TOPICS.NAME_INVALID' && text.includes('are reserved')) return false;
      const mayPass =
        transient || code === 'LOG.TOPIC_EXISTS' || code === 'CLIENT.UNEXPECTED_RESPONSE';
      if (mayPass && !isRefusal(error)) return true;
      const message = `The consumer of ${this.settings.topic} cannot start: ${explain(error)}`;
      throw new MillraceError(code, message, error);
    }
  }

  /** Sends one heartbeat, and notes how that went. @throws MillraceError, or an Error for silence */
  async heartbeat(
    partitions: Report[],
    clusterId: string | undefined,
    timeoutMs = AWAY_AFTER_MS,
  ): Promise<Heartbeat> {
    const since = performance.now();
    try {
      if (!this.#isPrepared) await this.#ensure(timeoutMs);
      const heartbeat = await request(this.link.connection, 'POST', '/v1/queues/{id}/heartbeat', {
        params: { id: this.id },
        body: { partitions, clusterId },
        retry: false,
        timeoutMs,
      });
      this.reasonToWait = heartbeat.reasonToWait;
      this.hasToldRules = Boolean(heartbeat.rules);
      if (this.hasToldRules) this.rules = heartbeat.rules;
      if (heartbeat.isFailing) this.#failingAt = performance.now();
      this.failure = undefined;
      return heartbeat;
    } catch (error) {
      this.#noteFailure(error, since);
      throw error;
    }
  }

  /** For a member without a partition of the topic: finds out whether a failure is over. */
  recheck(clusterId: string | undefined): void {
    if (this.failure === undefined || this.#isRechecking) return;
    this.#isRechecking = true;
    // `failure` has the result.
    void Promise.allSettled([this.heartbeat([], clusterId)]).then(
      () => (this.#isRechecking = false),
    );
  }

  /** It creates the queue only once, so that it does not undo an operator's deletion. */
  async #ensure(timeoutMs: number): Promise<void> {
    const limit = AbortSignal.timeout(Math.ceil(timeoutMs));
    const { connection } = this.link;
    const found = await ensureQueue(connection, this.id, this.settings, limit).catch((error) => {
      if (error !== limit.reason) throw error;
      throw new Error(
        `Millrace at ${connection.url} has not confirmed it within ${timeoutMs / 1000} s.`,
      );
    });
    requireFit(found);
    this.#isPrepared = true;
  }

  #noteFailure(error: unknown, began: number): void {
    const since = this.failure?.since ?? began;
    const isNotAdopted = (error as MillraceError).code === 'LOG.TOPIC_EXISTS';
    const text = isNotAdopted
      ? `Millrace has not adopted the topic. Run "millrace topics adopt ${this.settings.topic}", or set adoptTopics: true.`
      : explain(error);
    // An outage that follows a refusal does not lift it.
    const isRefused = isRefusal(error) || this.failure?.how === 'refused';
    const isAway = isNotAdopted || performance.now() - since >= AWAY_AFTER_MS || this.failure?.how;
    this.failure = { since, text, how: isRefused ? 'refused' : isAway ? 'away' : undefined };
  }
}
