import { Injectable } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import { IsNull, MoreThan, Not, Repository } from 'typeorm';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { principalOf } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';
import type { Person } from '#model/access/key-state.js';
import { keyStateOf } from '../domain/api-key-record.js';
import { hasSameRights, type PersonKey } from '../domain/person.js';
import { KeyEntity } from './key.entity.js';
import { deleteKey } from './key.store.js';

type Row = KeyEntity & PersonKey;

const personSubject = ({ uid, person }: PersonKey) =>
  subjectOf('person', { uid, id: person.name, topic: null, tenant: null });

/** Locks the id, because two first sign-ins have no row to lock. */
async function lockPerson({ manager }: UnitOfWorkTransaction, id: string): Promise<Row | null> {
  await takeLock(manager, lockKey.id('millrace.person', id));
  return (await manager.findOneBy(KeyEntity, { id, person: Not(IsNull()) })) as Row | null;
}

/** Stores the keys of people. Every process gets them like API keys. */
@Injectable()
export class PersonStore {
  constructor(
    @InjectRepository(KeyEntity, 'access') private readonly keys: Repository<KeyEntity>,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * Stores a sign-in with its audit entry. Other rights replace the person's key, which ends their
   * earlier sessions.
   * @returns the key that the person has now
   */
  admit(wanted: PersonKey): Promise<PersonKey> {
    const { id, person, topics } = wanted;
    return this.unitOfWork.run(async (tx) => {
      const present = await lockPerson(tx, id);
      const stays = present !== null && hasSameRights(present, wanted);
      if (present && !stays) await deleteKey(tx, present);
      const key = stays ? { ...present, person } : wanted;
      const version = stays ? present.version + 1 : 1;
      if (stays) await tx.manager.update(KeyEntity, { id }, { person, version });
      else await tx.manager.insert(KeyEntity, { ...key, version });
      const state = keyStateOf(key);
      tx.publishState(keysState, key.uid, version, state);
      const details = { role: person.role, topics: topics ?? undefined };
      recordAction(
        tx,
        auditEntry(principalOf(state), 'sign-in.started', personSubject(key), details),
      );
      return key;
    });
  }

  /**
   * Removes a person's key, which ends their sessions, streams and tokens in every process.
   * @param actor null: the audit log gets no entry
   * @param applies decides under the lock, because the person may have signed in again
   * @returns whether it has removed a key
   */
  remove(
    id: string,
    actor: AuditEntry['actor'] | null,
    applies: (person: Person) => boolean = () => true,
  ): Promise<boolean> {
    return this.unitOfWork.run(async (tx) => {
      const key = await lockPerson(tx, id);
      if (!key || !applies(key.person)) return false;
      await deleteKey(tx, key);
      if (actor) recordAction(tx, auditEntry(actor, 'sign-in.ended', personSubject(key)));
      return true;
    });
  }

  /** At most `limit` people with ids after `afterId`, sorted by id. */
  async list(limit: number, afterId = ''): Promise<readonly PersonKey[]> {
    const where = { id: MoreThan(afterId), person: Not(IsNull()) };
    return (await this.keys.find({ where, order: { id: 'ASC' }, take: limit })) as Row[];
  }
}
