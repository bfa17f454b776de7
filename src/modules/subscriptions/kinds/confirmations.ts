import { Inject, Injectable } from '@nestjs/common';

import type {
  DeletionRequest,
  ResendRangeRequest,
  SeekRequest,
} from '#kafka/contracts/delivery-requests.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SeekPositions } from '#model/deliveries/delivery-shapes.js';
import { ConfirmationNotAlone, ConfirmationOutdated } from '../domain/subscription.errors.js';

const VALID_MS = 15 * 60_000;

/** The decisions of a dry run. They include the operation's id, so it starts only once. */
interface Plans {
  readonly retry: { readonly operationId: string };
  readonly deletion: Pick<DeletionRequest, 'operationId' | 'letters'>;
  readonly resend: Pick<ResendRangeRequest, 'operationId' | 'plan'>;
  readonly seek: SeekPositions &
    Pick<SeekRequest, 'operationId' | 'topic' | 'topicId' | 'leaderEpochs'>;
}

/** The fields of a request that a caller can preview, and confirm later. */
export interface TwoSteps {
  readonly dryRun?: boolean | null;
  /** Carries out what a dry run has shown. */
  readonly confirmation?: string;
}

/** The part of a dry run's response that lets the caller carry it out. */
export interface Confirmable {
  readonly confirmation: string;
  readonly expiresAt: string;
}

/** Encrypts the plan of a dry run for one action on one subscription. Any process can read it. */
@Injectable()
export class Confirmations {
  constructor(
    private readonly cipher: Cipher,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** The confirmation is valid for 15 minutes. */
  issue<Action extends keyof Plans>(action: Action, uid: string, plan: Plans[Action]): Confirmable {
    const end = this.clock.now().getTime() + VALID_MS;
    const confirmation = this.cipher.encrypt(JSON.stringify([end, plan]), `${action} ${uid}`);
    return { confirmation, expiresAt: new Date(end).toISOString() };
  }

  /** @throws ConfirmationOutdated */
  open<Action extends keyof Plans>(action: Action, uid: string, encrypted: string): Plans[Action] {
    const [end, plan] = JSON.parse(this.decrypt(action, uid, encrypted)) as [number, Plans[Action]];
    if (this.clock.now().getTime() >= end) throw new ConfirmationOutdated('it has expired');
    return plan;
  }

  private decrypt(action: string, uid: string, encrypted: string): string {
    try {
      return this.cipher.decrypt(encrypted, `${action} ${uid}`);
    } catch (cause) {
      const why = `its confirmation is not for a ${action} of this subscription, or the subscription was created again`;
      throw new ConfirmationOutdated(why, { cause });
    }
  }
}

/** @param others the fields of a request beside its confirmation @throws ConfirmationNotAlone */
export function requireAlone(others: object): void {
  if (Object.values(others).some((value) => (value ?? false) !== false))
    throw new ConfirmationNotAlone();
}
