import { isDeepStrictEqual } from 'node:util';

import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { AlreadyCreated } from '#kits/auth/keyed-id.js';
import {
  requireChoiceOfId,
  requireScope,
  requireTopic,
  tenantFor,
} from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { TenantFence } from '#kits/auth/tenant-fence/tenant-fence.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { newUid } from '#lib/entities/ids.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import { FieldInvalid, RequestInvalid } from '#lib/http/request-errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { HeadersIgnored } from '#model/events/copied-headers.js';
import { lacksTenant, TenantRequired } from '#model/events/tenant-rule.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { ignoresHeaders, type TopicState } from '#model/topics/topic-state.js';
import { settingsFault } from '../domain/check-settings.js';
import { noActivity } from '../domain/source-activity.js';
import { SourceIdTaken, TenantImmutable, TooManySources } from '../domain/source.errors.js';
import { changedFields, type Source, type SourceInput } from '../domain/source.js';
import { SourceStore } from '../persistence/source.store.js';
import { requireVisible } from './manage-sources.js';

/** Every process holds all sources in memory. The operator's keys have no such limit. */
const MAX_SOURCES_OF_TENANT = 100;

const generatedId = (uuid: string): string => `src-${uuid}`;

interface PutOptions {
  /** Undefined: Millrace generates one. */
  readonly id: string | undefined;
  /** The UUID for a generated id, from an idempotency key. A repeat returns the first source. */
  readonly keyedId?: string | undefined;
  /** Whether a source with this id is an error. */
  readonly isNew?: boolean;
  readonly ifMatch?: string | undefined;
  /** Whether to check the source without storing it. */
  readonly dryRun: boolean;
}

/** A source after a write, and whether the write created it. */
export interface PutResult {
  readonly source: Source;
  readonly created: boolean;
}

/** Creates a source, or changes it to the given definition. Idempotent, if it names an id. */
@Injectable()
export class PutSource {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    @InjectUnitOfWork('sources') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly cipher: Cipher,
    private readonly store: SourceStore,
    private readonly fence: TenantFence,
    private readonly memory: MemoryGuard,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /**
   * @throws ScopeMissing, TopicForbidden, TenantForbidden, IdForbidden, TopicNotFound,
   * SourceNotFound, SourceIdTaken, AlreadyCreated, FieldInvalid, TenantImmutable, TooManySources, PreconditionFailed,
   * TenantRequired, TenantDeleted, MemoryFull
   */
  async execute(principal: Principal, input: SourceInput, options: PutOptions): Promise<PutResult> {
    const { topic } = input.definition;
    // Whoever chooses the secret can publish through the source.
    requireScope(principal, 'publish');
    requireTopic(principal, topic);
    const found = await this.topics.lookup(topic);
    const id = options.id ?? (options.keyedId && generatedId(options.keyedId));
    const write = async (tx: UnitOfWorkTransaction): Promise<PutResult> => {
      await this.fence.pass(tx.manager, [principal.tenant ?? input.tenant]);
      const first = id !== options.id ? await this.store.lockId(tx.manager, id!) : undefined;
      if (first) requireVisible(principal, first);
      const present = first ?? (await this.lockPresent(tx, principal, options));
      const source = await (present === undefined
        ? this.create(tx, principal, input, id)
        : this.change(tx, principal, input, present));
      // This undoes the change.
      if (first && source !== first) throw new AlreadyCreated(first.id);
      // Last, so that a dry run checks the definition also for a topic that does not exist yet.
      if (found === undefined) throw new TopicNotFound(topic);
      if (ignoresHeaders(found)) throw new HeadersIgnored();
      if (found.requireTenant && lacksTenant(source))
        throw new TenantRequired(
          `The topic "${topic}" requires a tenant. Set the source's "tenant".`,
          { topic },
        );
      return { source, created: present === undefined };
    };
    return options.dryRun ? this.unitOfWork.rehearse(write) : this.unitOfWork.run(write);
  }

  /** All tenants share the ids, so a tenant's key chooses none: it could take another's URL. */
  private async lockPresent(
    { manager }: UnitOfWorkTransaction,
    principal: Principal,
    { id, isNew, ifMatch }: PutOptions,
  ): Promise<Source | undefined> {
    if (id === undefined) return undefined;
    if (isNew) requireChoiceOfId(principal, id);
    const present = await this.store.lockId(manager, id);
    if (isNew && present !== undefined) throw new SourceIdTaken(id);
    if (present !== undefined || principal.tenant !== null) requireVisible(principal, present);
    requireIfMatch(ifMatch, present);
    return present;
  }

  private async create(
    tx: UnitOfWorkTransaction,
    principal: Principal,
    input: SourceInput,
    id: string | undefined,
  ): Promise<Source> {
    const tenant = tenantFor(principal, input.tenant);
    if (input.secrets === undefined)
      throw new FieldInvalid('secrets', 'A new source needs secrets. Send [] to add them later.');
    requireValid(input, input.secrets);
    if (principal.tenant !== null) {
      const count = await this.store.lockAndCount(tx.manager, principal.tenant);
      if (count >= MAX_SOURCES_OF_TENANT) throw new TooManySources(MAX_SOURCES_OF_TENANT);
    }
    const [uid, createdAt] = [newUid(), this.clock.now()];
    const source: Source = {
      ...input.definition,
      uid,
      id: id ?? generatedId(uid),
      tenant,
      encryptedSecrets: input.secrets.map((secret) => this.cipher.encrypt(secret, uid)),
      activity: noActivity(createdAt),
      createdAt,
      version: 1,
    };
    this.memory.admit(source);
    await this.store.save(tx, source);
    recordAction(tx, auditEntry(principal, 'source.created', subjectOf('source', source)));
    return source;
  }

  private async change(
    tx: UnitOfWorkTransaction,
    principal: Principal,
    input: SourceInput,
    present: Source,
  ): Promise<Source> {
    if (tenantFor(principal, input.tenant) !== present.tenant)
      throw new TenantImmutable(present.tenant);
    const encryptedSecrets = this.secretsAfter(input, present);
    const version = present.version + 1;
    const source: Source = { ...present, ...input.definition, encryptedSecrets, version };
    const fields = changedFields(present, source);
    if (fields.length === 0) return present;
    await this.store.save(tx, source);
    const subject = subjectOf('source', source);
    recordAction(tx, auditEntry(principal, 'source.changed', subject, { fields }));
    return source;
  }

  /** Secrets that stay keep their encrypted form, so that a repeat changes nothing. */
  private secretsAfter(input: SourceInput, { uid, encryptedSecrets }: Source): readonly string[] {
    const isReadable = encryptedSecrets.every((each) => this.cipher.canDecrypt(each, uid));
    const present = isReadable
      ? encryptedSecrets.map((each) => this.cipher.decrypt(each, uid))
      : undefined;
    const secrets = input.secrets ?? present;
    if (secrets === undefined)
      throw new FieldInvalid(
        'secrets',
        'The key of the stored secrets is lost. Send the secrets again.',
      );
    requireValid(input, secrets);
    if (isDeepStrictEqual(secrets, present)) return encryptedSecrets;
    return secrets.map((secret) => this.cipher.encrypt(secret, uid));
  }
}

function requireValid({ definition }: SourceInput, secrets: readonly string[]): void {
  const fault = settingsFault({ ...definition.options, provider: definition.provider, secrets });
  if (fault !== undefined) throw new RequestInvalid(fault);
}
