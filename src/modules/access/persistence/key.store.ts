import { Injectable } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import { Between, IsNull, MoreThan, Not, QueryFailedError, Repository } from 'typeorm';

import { keyExpiring, keysState, type KeyUse } from '#kafka/contracts/access.contracts.js';
import { FAILOVER_ACTOR } from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { LostChange, OnRestore } from '#kafka/transport/state/table-source.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordLostChange } from '#kits/telemetry/audit/lost-changes.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { allRows } from '#lib/database/all-rows.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { lockRow } from '#lib/database/entities.js';
import { markSoleKey } from '#lib/database/key-mark.js';
import type { Reencrypted } from '#lib/encryption/cipher.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import type { ExpiringKey, KeyState } from '#model/access/key-state.js';
import { KeyExists, KeyNotFound } from '../domain/access.errors.js';
import { keyStateOf, type ApiKeyRecord } from '../domain/api-key-record.js';
import { requireNotDeleted } from '../domain/tenant-deletion.js';
import { KeyEntity } from './key.entity.js';
import { TenantStore } from './tenant.store.js';

const FIRST_VERSION = 1;
const RELEASED_AT_ONCE = 250;

const keySubject = (key: ApiKeyRecord) => subjectOf('key', { ...key, topic: null });

/** Deletes a locked key, and makes every process forget it. */
export async function deleteKey(tx: UnitOfWorkTransaction, key: KeyEntity): Promise<void> {
  await tx.manager.delete(KeyEntity, { uid: key.uid });
  tx.publishState(keysState, key.uid, key.version + 1, null);
}

async function revoke(tx: UnitOfWorkTransaction, caller: Principal, key: KeyEntity): Promise<void> {
  await deleteKey(tx, key);
  recordAction(tx, auditEntry(caller, 'key.revoked', keySubject(key)));
}

/** A person's sessions end with a restore, and the provider decides about the next sign-in. */
export const suspendKeys: OnRestore = (manager, uids) =>
  manager.query(
    `UPDATE keys SET is_suspended = true, version = version + 1
     WHERE person IS NULL AND NOT is_suspended AND ($1::uuid[] IS NULL OR uid = ANY ($1))`,
    [uids],
  );

/**
 * Repeats a revocation that a failover has lost. The record that shows it is signed. If Kafka may
 * have forgotten that record, the key is suspended.
 */
export async function revokeAgain(
  tx: UnitOfWorkTransaction,
  change: LostChange<KeyState>,
): Promise<void> {
  const subject = subjectOf('key', { ...change.state, topic: null });
  recordLostChange(tx, change, subject);
  if (change.kind === 'missing') await suspendKeys(tx.manager, [subject.uid]);
  if (change.kind !== 'deleted') return;
  await tx.manager.delete(KeyEntity, { uid: subject.uid });
  recordAction(tx, auditEntry(FAILOVER_ACTOR, 'key.revoked', subject));
}

/** Stores keys and publishes them to every process, both in one transaction. */
@Injectable()
export class KeyStore {
  constructor(
    @InjectRepository(KeyEntity, 'access') private readonly keys: Repository<KeyEntity>,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
    private readonly tenants: TenantStore,
    private readonly memory: MemoryGuard,
  ) {}

  /**
   * Stores a key. Resolves when requests can use it.
   * @throws KeyExists, TenantDeleted, MemoryFull
   */
  async add(creator: Principal, key: ApiKeyRecord): Promise<void> {
    await this.unitOfWork.run(async (tx) => {
      if (key.tenant !== null) requireNotDeleted(await this.tenants.lockId(tx.manager, key.tenant));
      await tx.manager
        .insert(KeyEntity, { ...key, version: FIRST_VERSION })
        .catch((error: unknown) => {
          throw isTaken(error) ? new KeyExists(key.id) : error;
        });
      // The operator must always be able to replace a leaked key.
      if (key.tenant !== null) this.memory.admit(key);
      tx.publishState(keysState, key.uid, FIRST_VERSION, keyStateOf(key));
      const details = { scopes: key.scopes, expiresAt: key.expiresAt?.toISOString() };
      recordAction(tx, auditEntry(creator, 'key.created', keySubject(key), details));
    });
  }

  /** Revokes a key in every process. @throws KeyNotFound */
  async remove(caller: Principal, id: string): Promise<void> {
    await this.unitOfWork.run(async (tx) => {
      const key = await lockRow(tx.manager, KeyEntity, { id, person: IsNull() });
      if (!key) throw new KeyNotFound(id);
      await revoke(tx, caller, key);
    });
  }

  /** Revokes all keys of a tenant whose id the transaction has locked. @returns how many */
  async removeOfTenant(
    tx: UnitOfWorkTransaction,
    caller: Principal,
    tenant: string,
  ): Promise<number> {
    const lock = { mode: 'pessimistic_write' } as const;
    const keys = await tx.manager.find(KeyEntity, { where: { tenant }, lock });
    for (const key of keys) await revoke(tx, caller, key);
    return keys.length;
  }

  /** Gives some of the suspended keys their rights back. @returns how many; 0: none is left */
  release(caller: Principal): Promise<number> {
    return this.unitOfWork.run(async (tx) => {
      const keys = await tx.manager.find(KeyEntity, {
        where: { isSuspended: true },
        lock: { mode: 'pessimistic_write' },
        order: { uid: 'ASC' },
        take: RELEASED_AT_ONCE,
      });
      await tx.manager.query(
        'UPDATE keys SET is_suspended = false, version = version + 1 WHERE uid = ANY ($1)',
        [keys.map(({ uid }) => uid)],
      );
      for (const key of keys) {
        const state = keyStateOf({ ...key, isSuspended: false });
        tx.publishState(keysState, key.uid, key.version + 1, state);
        recordAction(tx, auditEntry(caller, 'key.confirmed', keySubject(key)));
      }
      return keys.length;
    });
  }

  /** Stores and publishes a key's SQS secret, encrypted anew. A revoked key stays revoked. */
  rewriteSecret(
    uid: string,
    reencrypt: (key: ApiKeyRecord) => Reencrypted<string | null>,
  ): Promise<void> {
    return this.unitOfWork.runWithoutWaiting(async (tx) => {
      const key = await lockRow(tx.manager, KeyEntity, { uid });
      if (!key) return;
      const { value, hasChanged } = reencrypt(key);
      if (!hasChanged) return;
      const change = { encryptedSecretAccessKey: value, version: key.version + 1 };
      await tx.manager.update(KeyEntity, { uid }, change);
      tx.publishState(keysState, uid, change.version, keyStateOf({ ...key, ...change }));
    });
  }

  markSoleKey(fingerprint: string): Promise<void> {
    return markSoleKey(this.keys.manager, fingerprint);
  }

  all(): AsyncIterable<ApiKeyRecord> {
    return allRows(this.keys.manager, KeyEntity);
  }

  async find(id: string): Promise<ApiKeyRecord | undefined> {
    return (await this.keys.findOneBy({ id, person: IsNull() })) ?? undefined;
  }

  /** At most `limit` keys with ids after `afterId`, sorted by id. */
  async list(limit: number, afterId = ''): Promise<readonly ApiKeyRecord[]> {
    const where = { id: MoreThan(afterId), person: IsNull() };
    return this.keys.find({ where, order: { id: 'ASC' }, take: limit });
  }

  /** Stores uses in any order: the latest one wins. It ignores those of revoked keys. */
  async saveUses(uses: readonly KeyUse[]): Promise<void> {
    await this.keys.query(
      `UPDATE keys SET last_used_at = greatest(last_used_at, used.at)
       FROM unnest($1::uuid[], $2::timestamptz[]) AS used (uid, at) WHERE keys.uid = used.uid`,
      columnsOf(uses, 'uid', 'at'),
    );
  }

  /** The keys that have been used, and expire in a period. */
  usedAndExpiring(from: Date, to: Date): Promise<readonly KeyEntity[]> {
    return this.keys.findBy({ expiresAt: Between(from, to), lastUsedAt: Not(IsNull()) });
  }

  /** Publishes the event once for each key. @returns false if another process was first */
  announceExpiry(key: ExpiringKey): Promise<boolean> {
    return this.unitOfWork.runWithoutWaiting(async ({ manager, publishEvent }) => {
      const unannounced = { uid: key.uid, expiryAnnounced: false };
      const { affected } = await manager.update(KeyEntity, unannounced, { expiryAnnounced: true });
      if (affected === 1) publishEvent(keyExpiring, key.uid, key);
      return affected === 1;
    });
  }
}

const isTaken = (error: unknown): boolean =>
  error instanceof QueryFailedError &&
  (error.driverError as { constraint?: string }).constraint === 'keys_id_unique';
