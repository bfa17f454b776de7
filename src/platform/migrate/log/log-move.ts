import { createHash } from 'node:crypto';
import pLimit from 'p-limit';

import { ConfigFallback, isRefusal } from '#kafka/client/admin/config-fallback.js';
import type { TopicDescription } from '#kafka/client/event-log.js';
import {
  describePermission,
  readPermissions,
  type Permission,
} from '#kafka/client/inspect/read-permissions.js';
import {
  LogError,
  LogTopicExists,
  LogTopicGone,
  LogUnavailable,
} from '#kafka/client/log.errors.js';
import type { ClusterOptions } from '#kafka/client/network/connection-options.js';
import { sleep } from '#lib/async/wait.js';
import { partitionName } from '#model/log/cluster-info.js';
import type { Progress } from '../../backup/copier.js';
import { MigrationFailed } from '../migrate.errors.js';
import { FillerTransaction, TIMEOUT_ADVICE } from './filler-transaction.js';
import { commit, hasMembers, readGroups, type GroupOffsets } from './group-offsets.js';
import { KafkaSide, PATIENCE_MS } from './kafka-side.js';
import { CopyDiffers, PartitionWriter } from './partition-writer.js';
import { copyRules, planTopic, type TopicPlan } from './plan-topic.js';
import { canResume, endOfCopy, hasHoles, summaryOf, survey, type Survey } from './survey.js';

const TOPICS_AT_ONCE = 4;
const PARTITIONS_AT_ONCE = 4;
const ATTEMPTS = 5;
const TOPIC_RIGHTS = ['Create', 'Read', 'Write', 'Delete', 'AlterConfigs'] as const;

interface Note {
  /** The copy's topic id. Undefined: the move is about to create it. */
  readonly id?: string;
  /** Changes if the source has run again. */
  readonly fingerprint?: string;
  readonly isVerified?: boolean;
}

/** The topics that the move has created in the target, by name. It touches no others. */
export type LogNotes = Readonly<Record<string, Note>>;

export interface LogMoveOptions {
  /** A single broker on which nobody writes, and which neither expires nor compacts records. */
  readonly source: ClusterOptions;
  readonly target: ClusterOptions;
  readonly prefix: string;
  /** The last ones saved; `{}` at first. */
  readonly notes: LogNotes;
  readonly save: (notes: LogNotes) => Promise<void>;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
}

/** The size of a move. It must not begin if there are `problems`. */
export interface LogCheck {
  readonly problems: string[];
  readonly warnings: string[];
  readonly topics: number;
  readonly records: number;
  readonly bytes: number;
  readonly groups: number;
}

/** A topic and its copy. */
export interface MovedTopic {
  readonly source: TopicDescription;
  readonly target: TopicDescription;
}

/** Copies all topics and group offsets to another Kafka. Each record keeps its offset (ADR 248). */
export class LogMove {
  private readonly ending = new AbortController();
  private readonly source: KafkaSide;
  private readonly target: KafkaSide;
  private readonly fallback: ConfigFallback;
  private readonly notes: Map<string, Note>;
  private readonly saving = pLimit(1);
  private readonly copying = pLimit(PARTITIONS_AT_ONCE);
  private readonly plans: TopicPlan[] = [];
  private readonly problems: string[] = [];
  private readonly warnings = new Set<string>();
  private groups: GroupOffsets[] = [];
  private report = this.meter('Reading the topics');

  constructor(private readonly options: LogMoveOptions) {
    const signal = AbortSignal.any([this.ending.signal, options.signal ?? []].flat());
    this.source = new KafkaSide(options.source, signal);
    this.target = new KafkaSide(options.target, signal);
    this.fallback = new ConfigFallback(this.target.admin, copyRules(options.prefix), (text) =>
      this.warnings.add(text),
    );
    this.notes = new Map(Object.entries(options.notes));
  }

  /** Reads the whole source, and asks whether the target would take it. @throws LogUnavailable */
  async check(): Promise<LogCheck> {
    const topics = [...(await this.source.cluster.topics(null, PATIENCE_MS)).values()];
    this.groups = await readGroups(this.source);
    await this.checkAccess(topics);
    if (this.problems.length === 0) {
      await this.each(topics, (topic) => this.noting(this.checkTopic(topic)));
      await this.each(this.groups, ({ groupId }) => this.noting(this.checkGroup(groupId)));
    }
    if (this.plans.some(({ partitions }) => partitions.some(hasHoles))) {
      const advice = ` Compacted and transactional topics need Kafka's transactions, and Write on the transactional ids that begin with "${this.options.prefix}".`;
      await this.noting(this.fillersOf('').abort(), advice);
    }
    return {
      problems: this.problems,
      warnings: [...this.warnings],
      topics: topics.length,
      records: this.total('records'),
      bytes: this.total('bytes'),
      groups: this.groups.length,
    };
  }

  /**
   * Copies what `check` has found, and reads it back. It continues the work of a killed run.
   * @throws MigrationFailed, LogError
   */
  async copy(): Promise<MovedTopic[]> {
    if (this.problems.length > 0) throw new MigrationFailed(this.problems.join('\n'));
    this.report = this.meter('Copying and comparing the topics', this.total('bytes'));
    // Compacted topics go first, because a policy most likely refuses their final configs.
    const rank = (plan: TopicPlan) => Number(plan.afterwards['cleanup.policy'] === 'delete');
    this.plans.sort((one, other) => rank(one) - rank(other));
    const moved = await this.each(this.plans, (plan) => this.moveWithRetries(plan));
    await this.each(this.groups, (group) =>
      this.target.patiently(() => commit(this.target, group)),
    );
    return moved;
  }

  close(): void {
    this.ending.abort();
    this.source.cluster.close();
    this.target.cluster.close();
  }

  private async checkAccess(topics: readonly TopicDescription[]): Promise<void> {
    const { cluster } = this.target;
    const { prefix } = this.options;
    const needed = (resource: 'topic' | 'group', names: readonly string[]) =>
      [prefix, ...names.filter((name) => !name.startsWith(prefix))].map((name): Permission => ({
        resource,
        name,
        pattern: name === prefix ? 'prefixed' : 'literal',
        operations: resource === 'topic' ? TOPIC_RIGHTS : ['Read'],
      }));
    const topicNames = topics.map(({ name }) => name);
    const groupIds = this.groups.map(({ groupId }) => groupId);
    const wanted = [...needed('topic', topicNames), ...needed('group', groupIds)];
    for (const permission of (await readPermissions(cluster, wanted)).missing)
      this.problems.push(`Millrace's Kafka user lacks ${describePermission(permission)}.`);
  }

  private async checkTopic(topic: TopicDescription): Promise<void> {
    const { admin } = this.target;
    const { name } = topic;
    const shape = { name, partitions: topic.partitions.length };
    const fresh = (await this.ownCopy(name)) ? undefined : await admin.validateTopic(shape);
    const known = fresh?.configs ?? (await admin.topicConfigs(name));
    const plan = await planTopic(this.source, topic, known, this.report);
    this.plans.push(plan);
    if (plan.partitions.some(hasHoles) && !name.startsWith(this.options.prefix))
      this.warnings.add(
        `The copy of "${name}" gets aborted records at unused offsets. Set isolation.level=read_committed in Kafka consumers that read its old records.`,
      );
    if (fresh === undefined) return;
    await this.fallback.validateTopic({ ...shape, configs: plan.whileCopying });
    const { configs } = await this.fallback.validateTopic({ ...shape, configs: plan.afterwards });
    if (Number(configs['min.insync.replicas']) > fresh.replicationFactor)
      this.problems.push(
        `The topic "${name}" would have fewer replicas than its min.insync.replicas. Raise Kafka's default.replication.factor.`,
      );
    if (fresh.replicationFactor === 1)
      this.warnings.add("Each topic gets one replica, by Kafka's default.replication.factor.");
  }

  private async checkGroup(id: string): Promise<void> {
    if (await this.target.patiently(() => hasMembers(this.target, id)))
      this.problems.push(`The group "${id}" has consumers in the new Kafka. Stop them.`);
  }

  /** @throws MigrationFailed if the topic of this name belongs to somebody else */
  private async ownCopy(name: string): Promise<TopicDescription | undefined> {
    const found = await this.target.admin.describeTopic(name);
    const note = this.notes.get(name);
    if (found === undefined || found.id === note?.id) return found;
    // A run can end between the creation and its note.
    if (note !== undefined && note.id === undefined) {
      const ends = await this.target.admin.offsets(name, 'highWatermark');
      if ([...ends.values()].every((end) => end === 0)) return found;
    }
    throw new MigrationFailed(
      `The new Kafka already has a topic "${name}". Delete one of the two, or use another Kafka.`,
    );
  }

  private async moveWithRetries(plan: TopicPlan): Promise<MovedTopic> {
    const { name } = plan.topic;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return { source: plan.topic, target: await this.move(plan) };
      } catch (error) {
        // Without its fingerprint, the copy begins again.
        if (error instanceof CopyDiffers) await this.note(name, { id: this.notes.get(name)?.id });
        // Brokers learn late of a new or deleted topic.
        const passing = [CopyDiffers, LogUnavailable, LogTopicExists, LogTopicGone];
        if (attempt === ATTEMPTS || !passing.some((kind) => error instanceof kind)) throw error;
        if (!(error instanceof CopyDiffers)) await sleep(attempt * 2_000, this.target.signal);
        this.target.signal.throwIfAborted();
      }
    }
  }

  private async move({ topic, partitions, whileCopying, afterwards }: TopicPlan) {
    const { admin } = this.target;
    const { name } = topic;
    const facts = JSON.stringify([partitions.map((one) => summaryOf(one, one.end)), whileCopying]);
    const fingerprint = createHash('sha256').update(facts).digest('base64');
    // First, or the marker of a killed run could land in the new topic.
    for (const { address } of partitions.filter(hasHoles))
      await this.fillersOf(partitionName(address)).abort();
    let copy = await this.ownCopy(name);
    const ends = copy && (await admin.offsets(name, 'highWatermark'));
    const note = this.notes.get(name);
    const isUsable =
      note?.isVerified || partitions.every((plan, at) => canResume(plan, ends?.get(at) ?? 0));
    if (copy === undefined || note?.fingerprint !== fingerprint || !isUsable) {
      if (copy !== undefined) await this.discard(copy, partitions);
      await this.note(name, {});
      copy = await this.fallback.createTopic({
        name,
        partitions: partitions.length,
        configs: whileCopying,
      });
      await this.note(name, { id: copy.id, fingerprint });
    }
    await this.requireChangeable(name, afterwards);
    const { id } = copy;
    const left = this.notes.get(name)?.isVerified ? [] : partitions;
    const copies = left.map((plan) => this.copying(() => this.movePartition(plan, id)));
    // No writer may run on into the next attempt.
    await Promise.allSettled(copies);
    await Promise.all(copies);
    for (const plan of partitions) this.report(partitionName(plan.address), plan.bytes);
    // The note comes first: with its final configs, Kafka may remove records from the copy.
    await this.note(name, { id, fingerprint, isVerified: true });
    await this.fallback.setTopicConfigs(name, afterwards);
    return (await admin.describeTopic(name)) ?? copy;
  }

  /** Kafka validates a change only for an existing topic, so `check` cannot ask this. */
  private async requireChangeable(name: string, configs: TopicPlan['afterwards']): Promise<void> {
    try {
      await this.fallback.setTopicConfigs(name, configs, { validateOnly: true });
    } catch (error) {
      if (!isRefusal(error)) throw error;
      throw new MigrationFailed(
        `${error.message} A move must change each copy's configs, such as cleanup.policy and retention.ms. Allow that in Kafka's policy, or see docs/reference/recovery.md#roll-back.`,
      );
    }
  }

  /** Deletes a copy, unless a producer that has moved too early would lose records. */
  private async discard(copy: TopicDescription, plans: readonly Survey[]): Promise<void> {
    for (const { address, start } of plans.slice(0, copy.partitions.length)) {
      const found = await survey(this.target, { ...address, topicId: copy.id }, { from: start });
      const range = { from: found.start, to: found.recordsEnd };
      if (found.checksum !== (await survey(this.source, address, range)).checksum)
        throw new MigrationFailed(
          `The copy of ${partitionName(address)} has records that the original lacks at these offsets. Stop its producers, delete the topic in the new Kafka, and run the command again. ${TIMEOUT_ADVICE}`,
        );
    }
    await this.target.admin.deleteTopic(copy.name);
  }

  private async movePartition(plan: Survey, topicId: string) {
    const { target } = this;
    const address = { ...plan.address, topicId };
    const name = partitionName(address);
    const next = await target.offset(address, 'highWatermark');
    const { broker } = await target.fetcher.locate(address);
    const version = await target.cluster.version(broker, 'Produce', PATIENCE_MS);
    const leader = target.cluster.open(broker);
    // Writing and reading back each count as half of the bytes.
    const half = plan.bytes / 2;
    const onOffset = (offset: number) =>
      this.report(name, (half * (offset - plan.start)) / (plan.end - plan.start));
    const writer = new PartitionWriter(
      target,
      leader,
      version,
      address,
      this.fillersOf(name),
      next,
    );
    await writer.copy(this.source, plan, onOffset).finally(() => leader.close());
    const onBytes = (bytes: number) => this.report(name, half + Math.min(half, bytes / 2));
    const copy = await survey(target, address, { onBytes });
    const [found, expected] = [summaryOf(copy, copy.end), summaryOf(plan, endOfCopy(plan))];
    if (found !== expected)
      throw new CopyDiffers(`The copy of ${name} has ${found}. It must have ${expected}.`);
  }

  private fillersOf(partition: string): FillerTransaction {
    return new FillerTransaction(this.target, `${this.options.prefix}migrate.${partition}`);
  }

  private note(name: string, note: Note): Promise<void> {
    this.notes.set(name, note);
    return this.saving(() => this.options.save(Object.fromEntries(this.notes)));
  }

  private async noting(check: Promise<void>, advice = ''): Promise<void> {
    await check.catch((error: unknown) => {
      if (!(error instanceof MigrationFailed || error instanceof LogError)) throw error;
      this.problems.push(error.message + advice);
    });
  }

  /** The first failure ends the other tasks. None runs on after the call. */
  private async each<T, R>(items: readonly T[], task: (item: T) => Promise<R>): Promise<R[]> {
    const { signal } = this.target;
    const results: R[] = [];
    await pLimit(TOPICS_AT_ONCE).map(items, async (item) => {
      try {
        if (!signal.aborted) results.push(await task(item));
      } catch (error) {
        this.ending.abort(error);
      }
    });
    signal.throwIfAborted();
    return results;
  }

  private total(figure: 'records' | 'bytes'): number {
    return this.plans.flatMap((plan) => plan.partitions).reduce((sum, one) => sum + one[figure], 0);
  }

  private meter(step: string, totalBytes?: number): (partition: string, soFar: number) => void {
    const done = new Map<string, number>();
    let sum = 0;
    return (partition, soFar) => {
      sum += soFar - (done.get(partition) ?? 0);
      done.set(partition, soFar);
      this.options.onProgress?.({ step, doneBytes: Math.round(sum), totalBytes });
    };
  }
}
