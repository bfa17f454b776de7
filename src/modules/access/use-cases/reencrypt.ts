import { Inject, Injectable } from '@nestjs/common';

import type { AuditAction, AuditDetails } from '#kafka/contracts/audit.contracts.js';
import type { InstallationLog } from '#kafka/transport/installation/installation-log.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { RotationNotReady } from '../domain/access.errors.js';
import { verdictOf, mayRetire, type Rotation } from '../domain/key-rotation.js';
import { SurveyRotation, timely } from './survey-rotation.js';

/**
 * Advances a rotation of the encryption key: lets each module encrypt its data anew, and retires
 * the former keys when nothing needs them. It keeps no progress of its own, so any process can
 * repeat it, after a crash or at the same time.
 */
@Injectable()
export class Reencrypt {
  constructor(
    private readonly survey: SurveyRotation,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Works for a few seconds.
   * @param now whether to retire the former keys although their signatures may still be in use
   * @throws RotationNotReady, and the errors of SurveyRotation.execute
   */
  execute(caller: Principal, now: boolean): Promise<Rotation> {
    return this.survey.withLog(async (log) => {
      const facts = await timely(log.callRoll());
      const found = this.survey.rotationOf(facts);
      const { stage, message } = verdictOf(found);
      if (stage === 'idle' || stage === 'retired') return found;
      if (stage !== 'reencrypting' && stage !== 'waiting') throw new RotationNotReady(message);
      const soleSince = found.soleSince ?? (await this.begin(caller, log, found));
      const modules = await this.survey.askModules(facts, true);
      // A process that starts with a former key meanwhile has registered, or has removed the time.
      const rotation = this.survey.rotationOf(await timely(log.read()), modules);
      if (rotation.soleSince?.getTime() !== soleSince.getTime())
        return { ...rotation, soleSince: null };
      if (!mayRetire(rotation, this.clock.now(), now)) return rotation;
      return this.retire(caller, log, rotation, now);
    });
  }

  /** From now on, no process signs with a former key. */
  private async begin(caller: Principal, log: InstallationLog, found: Rotation): Promise<Date> {
    const since = this.clock.now();
    await this.record(caller, 'encryption-key.rotated', [found.key], { formerKeys: found.former });
    await log.write({ soleKey: { fingerprint: found.key, since: since.toISOString() } });
    return since;
  }

  private async retire(
    caller: Principal,
    log: InstallationLog,
    rotation: Rotation,
    now: boolean,
  ): Promise<Rotation> {
    const { key, former } = rotation;
    await this.record(caller, 'encryption-key.retired', former, { now });
    const retired = [...rotation.retired, ...former];
    await log.write({ keys: { needed: [key], retired } });
    return { ...rotation, former: [], retired };
  }

  /** The entry comes before its change in Kafka. So a crash can repeat an entry, but lose none. */
  private record(
    caller: Principal,
    action: AuditAction,
    keys: readonly string[],
    details: AuditDetails,
  ): Promise<void> {
    return this.unitOfWork.runWithoutWaiting(async (transaction) => {
      for (const id of keys) {
        const subject = subjectOf('encryption-key', { uid: id, id, topic: null, tenant: null });
        recordAction(transaction, auditEntry(caller, action, subject, details));
      }
    });
  }
}
