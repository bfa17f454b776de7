import { Injectable } from '@nestjs/common';
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { AlreadyCreated } from '#kits/auth/keyed-id.js';
import { requireChoiceOfId, requireTopic, tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { showFiles, type FilesInput } from '#kits/file-settings/domain/files-definition.js';
import type { InputOf } from '#kits/file-settings/domain/s3-definition.js';
import { FilesDefinitions } from '#kits/file-settings/files-definitions.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { parseStart } from '#kits/subscriptions/positions/start-position.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { newUid } from '#lib/entities/ids.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import {
  isForCustomers,
  requireAudience,
  requireNamedAudience,
} from '#model/events/tenant-rule.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { usesRegistry, type TopicState } from '#model/topics/topic-state.js';
import { JobIdTaken } from '../../domain/jobs/job.errors.js';
import { jobLimits, type JobDefinition, type JobProgress } from '../../domain/jobs/job.js';
import { planSlices } from '../../domain/jobs/slice.js';
import { JobStore } from '../../persistence/jobs/job.store.js';
import { ExportRunner } from '../../pipeline/exporting/export-runner.js';

/** A request for a job; null and undefined: the default. */
export interface JobInput extends InputOf<
  Omit<JobDefinition, 'from' | 'to' | 'files' | 'decodes'>
> {
  readonly id?: string | null;
  readonly topic: string;
  readonly from?: unknown;
  readonly to?: unknown;
  readonly files?: FilesInput | null;
}

/** A job, and whether this request has created it. */
export interface Creation {
  readonly job: JobProgress;
  readonly created: boolean;
}

/** A definition as it was requested, without the credentials, whose encryption differs each time. */
const comparable = ({ files, ...rest }: JobDefinition): unknown =>
  JSON.parse(JSON.stringify({ ...rest, decodes: undefined, files: files && showFiles(files) }));

/** A tenant chooses no id. Its names give ids of its own, so its requests are safe to repeat too. */
function idOfName({ tenant }: Principal, name: string | null | undefined): string | undefined {
  if (tenant === null || typeof name !== 'string') return undefined;
  const hash = createHash('sha256').update(JSON.stringify([tenant, name]));
  return `job-${hash.digest('hex').slice(0, 32)}`;
}

/** Creates a job with all its slices. A repeat with the same id returns the first job. */
@Injectable()
export class CreateJob {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    @InjectStateTable(topicsState) private readonly table: StateTable<TopicState>,
    private readonly positions: LogPositions,
    private readonly jobs: JobStore,
    private readonly files: FilesDefinitions,
    private readonly runner: ExportRunner,
  ) {
    this.topics = table.indexBy(({ name }) => name);
  }

  /**
   * @param keyedId the id if the request gives none, from an idempotency key
   * @throws JobIdTaken, AlreadyCreated, IdForbidden, TopicNotFound, PositionInvalid, TooManySlices, TopicForbidden,
   *   TenantForbidden, TenantRequired, AllTenantsConflict, FilterInvalid, LogUnavailable, and the
   *   errors of FilesDefinitions.create
   */
  async execute(principal: Principal, input: JobInput, keyedId?: string): Promise<Creation> {
    requireTopic(principal, input.topic);
    requireChoiceOfId(principal, input.id);
    const uid = newUid();
    const id = input.id ?? idOfName(principal, input.name) ?? keyedId ?? uid;
    const definition = await this.design(principal, uid, input);
    // A repeat does not fix the range again: the topic may have outgrown the limit of slices.
    const isNew = (await this.jobs.find(principal, id)) === undefined;
    const created = isNew && (await this.insert(principal, uid, id, definition));
    const job = await this.jobs.find(principal, id);
    if (job === undefined || !isDeepStrictEqual(comparable(job.definition), comparable(definition)))
      throw id === keyedId ? new AlreadyCreated(id) : new JobIdTaken(id);
    if (definition.files !== null) this.runner.wake();
    return { job: await this.jobs.progress(job), created };
  }

  private async insert(
    principal: Principal,
    uid: string,
    id: string,
    definition: JobDefinition,
  ): Promise<boolean> {
    // The topic may just have got `requireTenant` or `decode`, through another process.
    await this.table.caughtUp();
    const topic = await this.topics.lookup(definition.topic);
    if (topic === undefined) throw new TopicNotFound(definition.topic);
    requireAudience(definition, topic);
    if (definition.files !== null && isForCustomers(topic))
      requireNamedAudience(definition, topic.name);
    const { topicId, ranges } = await this.positions.fixRange(
      topic.name,
      definition.from,
      definition.to,
    );
    const slices = planSlices(ranges, definition.sliceEvents);
    const subject = subjectOf('job', { ...definition, uid, id });
    const audit = auditEntry(principal, 'job.created', subject, {
      isExport: definition.files !== null,
    });
    const decodes = usesRegistry(topic) && definition.raw !== true;
    return this.jobs.insert(
      { uid, id, topicId, topicUid: topic.uid, definition: { ...definition, decodes } },
      slices,
      audit,
    );
  }

  private async design(principal: Principal, uid: string, input: JobInput): Promise<JobDefinition> {
    compileFilter(input.filter);
    return {
      name: input.name ?? undefined,
      topic: input.topic,
      tenant: tenantFor(principal, input.tenant),
      allTenants: input.allTenants || undefined,
      raw: input.raw || undefined,
      filter: input.filter ?? null,
      from: parseStart(input.from ?? 'earliest', 'from'),
      to: parseStart(input.to ?? 'latest', 'to'),
      sliceEvents: input.sliceEvents ?? jobLimits.sliceEvents.default,
      leaseSeconds: input.leaseSeconds ?? jobLimits.leaseSeconds.default,
      maxAttempts: input.maxAttempts ?? jobLimits.maxAttempts.default,
      maxFileBytes: input.maxFileBytes ?? jobLimits.maxFileBytes.default,
      files: input.files ? await this.files.create(uid, input.files, principal) : null,
    };
  }
}
