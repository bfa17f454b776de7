import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';

/** Processes share this many jobs of a streak. Towards a higher threshold, each counts its own. */
const SHARED_JOBS = 50;

/** So small that even the fastest failures do not run ahead of the clock. */
const TICK_MS = 0.001;

/** The latest failure of a job. All times in this file are Unix milliseconds. */
export interface FailedJob {
  /** Its partition and offset. */
  readonly name: string;
  readonly at: number;
  readonly tenant?: string;
  readonly firstFailedAt: number;
}

/** A streak as processes exchange it. */
export interface StoredStreak {
  readonly succeededAt: number;
  /** The latest start of a job that has succeeded. */
  readonly workedAt: number;
  /** The latest `inDoubtSince` of any job. Missing: there has been none. */
  readonly doubtedAt?: number;
  readonly jobs: readonly FailedJob[];
  /** Set if it has opened the breaker: its first failure, and the threshold that it has reached. */
  readonly outage: { readonly since: number; readonly threshold: number } | null;
  readonly lastFailure: { readonly at: number; readonly error: AttemptFault } | null;
}

/**
 * The different jobs of a queue that have failed since its last success. It decides when they are
 * an outage, which opens the circuit breaker (docs/design/engine.md#a-queues-breaker). The streaks
 * of several processes can be merged in any order, and more than once. Pure.
 */
export class FailureStreak {
  succeededAt = 0;
  workedAt = 0;
  doubtedAt = 0;
  private readonly jobs = new Map<string, FailedJob>();
  private readonly ofTenants = new Map<string, number>();
  /** How many of `jobs` count towards the threshold. */
  private count = 0;
  /** Whether one of `jobs` may have failed only because of an outage. */
  private hasSuspect = false;
  private outage: StoredStreak['outage'] = null;
  private lastFailure: StoredStreak['lastFailure'] = null;

  /** @param threshold how many jobs make an outage; at least 2 */
  constructor(private threshold: number) {}

  get isOutage(): boolean {
    return this.outage !== null;
  }

  /** Whether it is short enough for all its jobs to stay in memory, and will remain so. */
  get isShort(): boolean {
    return Math.max(this.jobs.size, this.threshold) <= SHARED_JOBS;
  }

  get error(): AttemptFault | undefined {
    return this.lastFailure?.error;
  }

  /** A higher threshold ends an outage that has not reached it, so that bad jobs can die. */
  useThreshold(threshold: number): void {
    this.threshold = threshold;
    this.recount();
  }

  /** @param firstFailedAt when the job has first failed, which may be `at` */
  failed(
    { name, tenant }: { readonly name: string; readonly tenant: string | undefined },
    at: number,
    firstFailedAt: number,
    error: AttemptFault,
  ): void {
    // The order must hold within a millisecond, and if the clock goes back.
    at = Math.max(at, this.succeededAt + TICK_MS, (this.lastFailure?.at ?? 0) + TICK_MS);
    this.lastFailure = { at, error };
    const job = { name, at, firstFailedAt, ...(tenant !== undefined && { tenant }) };
    const isFull = this.count >= this.threshold || !this.counts(tenant);
    const isNews = !this.outage && (!isFull || (this.isSuspect(job) && !this.hasSuspect));
    if (!isNews && !this.jobs.has(name)) return;
    this.add(job);
    this.judge();
  }

  succeeded(at: number, startedAt: number): void {
    this.succeededAt = Math.max(at, this.succeededAt, this.lastFailure?.at ?? 0);
    this.workedAt = Math.min(at, Math.max(this.workedAt, startedAt));
    if (this.lastFailure) this.recount();
  }

  /** Adds what other processes, or an earlier run of this one, have seen. */
  merge({ succeededAt, workedAt, doubtedAt = 0, jobs, outage, lastFailure }: StoredStreak): void {
    this.doubtedAt = Math.max(this.doubtedAt, doubtedAt);
    this.succeededAt = Math.max(this.succeededAt, succeededAt);
    this.workedAt = Math.max(this.workedAt, workedAt);
    for (const job of jobs) if (job.at >= (this.jobs.get(job.name)?.at ?? 0)) this.add(job);
    if (lastFailure && lastFailure.at >= (this.lastFailure?.at ?? 0))
      this.lastFailure = lastFailure;
    if (this.lasts(outage) && !(this.lasts(this.outage) && this.outage.since < outage.since))
      this.outage = outage;
    this.recount();
  }

  toStored(): StoredStreak {
    const { succeededAt, workedAt, doubtedAt, outage, lastFailure } = this;
    const newestFirst = [...this.jobs.values()].sort(
      (one, other) => other.at - one.at || (one.name < other.name ? -1 : 1),
    );
    const jobs = newestFirst.slice(0, SHARED_JOBS);
    return {
      succeededAt,
      workedAt,
      ...(doubtedAt > 0 && { doubtedAt }),
      jobs,
      outage,
      lastFailure,
    };
  }

  /** One tenant's jobs make up at most half of an outage, so it cannot stop the other tenants. */
  private counts(tenant: string | undefined): boolean {
    return tenant === undefined || (this.ofTenants.get(tenant) ?? 0) < this.threshold / 2;
  }

  /** If a job that started after this one's first failure has succeeded, this one is probably bad. */
  private isSuspect({ firstFailedAt }: FailedJob): boolean {
    return firstFailedAt >= this.workedAt;
  }

  private add(job: FailedJob): void {
    const { name, tenant } = job;
    const isKnown = this.jobs.has(name);
    this.jobs.set(name, job);
    this.hasSuspect ||= this.isSuspect(job);
    if (isKnown || !this.counts(tenant)) return;
    this.count += 1;
    if (tenant !== undefined) this.ofTenants.set(tenant, (this.ofTenants.get(tenant) ?? 0) + 1);
  }

  private lasts(outage: StoredStreak['outage']): outage is NonNullable<StoredStreak['outage']> {
    return outage !== null && outage.since > this.succeededAt && outage.threshold >= this.threshold;
  }

  /** Forgets what came before the last success. */
  private recount(): void {
    const jobs = [...this.jobs.values()].filter(({ at }) => at > this.succeededAt);
    this.jobs.clear();
    this.ofTenants.clear();
    [this.count, this.hasSuspect] = [0, false];
    for (const job of jobs) this.add(job);
    if ((this.lastFailure?.at ?? 0) <= this.succeededAt) this.lastFailure = null;
    if (!this.lasts(this.outage)) this.outage = null;
    this.judge();
  }

  /** Jobs that are known to be bad make no outage by themselves, or they would never die. */
  private judge(): void {
    if (this.outage || this.count < this.threshold || !this.hasSuspect) return;
    let since = Infinity;
    for (const { at } of this.jobs.values()) since = Math.min(since, at);
    this.outage = { since, threshold: this.threshold };
  }
}
