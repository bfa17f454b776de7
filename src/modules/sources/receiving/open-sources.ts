import { Inject, Injectable } from '@nestjs/common';

import type { RateNote } from '#kafka/contracts/rate-note.js';
import { noteSourceUses, sourcesState } from '#kafka/contracts/sources.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { SharedRates } from '#kits/publishing/shared-rates.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { ENTITY_ID } from '#lib/entities/ids.js';
import { Allowance } from '#lib/quota/allowance.js';
import { ownedBy, type Holder } from '#lib/quota/quota.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SourceState } from '#model/publishing/source-state.js';
import { providerOf, type ProviderName } from '../domain/providers.js';
import { receiverOf } from '../domain/receiver.js';
import type { Receiver } from '../domain/reception.js';
import { SourceNotFound } from '../domain/source.errors.js';

/** Reading and hashing this much takes a few hundredths of a core. */
const FORGED_BYTES_PER_SECOND = 8 * 1024 * 1024;
/** Scanners try ids without end, and each wait for an unknown one asks Kafka. */
const LOOKUPS_PER_SECOND = 20;

/** A source in this process, with what it has left of its budget. */
export interface OpenSource extends SourceState {
  readonly receiver: Receiver;
  /** Whether its requests show a token, which is right or wrong whatever the body is. */
  readonly showsToken: boolean;
  /** Only verified requests spend it, so strangers cannot use it up. */
  readonly requests: Allowance;
  /** The bytes of large bodies that were read in vain. */
  readonly forgedBytes: Allowance;
  /** Bodies before and after their verification have separate shares of the memory. */
  readonly unverified: Holder;
  readonly verified: Holder;
}

/** The sources in memory. A change or a deletion holds as soon as the state topic brings it. */
@Injectable()
export class OpenSources {
  private readonly byId: StateIndex<SourceState>;
  private readonly opened = new WeakMap<SourceState, OpenSource>();
  private readonly lookups = new Allowance(LOOKUPS_PER_SECOND);
  private readonly rates: SharedRates;

  constructor(
    @InjectStateTable(sourcesState) private readonly table: StateTable<SourceState>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly cipher: Cipher,
    core: TransportCore,
    tasks: TaskRunner,
  ) {
    this.rates = new SharedRates(noteSourceUses, core, tasks);
    this.byId = table.indexBy(({ id }) => id);
  }

  /** @throws SourceNotFound, TransportUnavailable */
  async find(id: string): Promise<OpenSource> {
    let state = this.byId.get(id);
    if (state === undefined && ENTITY_ID.test(id) && this.lookups.take(this.clock.monotonicMs()))
      state = await this.byId.lookup(id);
    if (state === undefined) throw new SourceNotFound();
    return this.open(state);
  }

  /** Counts a verified request against its source's rate, in all processes. @returns false: refuse it */
  admit({ uid, requests }: OpenSource): boolean {
    const isAdmitted = requests.take(this.clock.monotonicMs());
    if (isAdmitted) this.rates.note(uid, 1);
    return isAdmitted;
  }

  /** Charges the requests that another process has admitted. */
  chargeUsesOf(note: RateNote): void {
    for (const { id: uid, count } of this.rates.foreignUsesIn(note)) {
      const state = this.table.get(uid);
      if (state !== undefined) this.open(state).requests.spend(count, this.clock.monotonicMs());
    }
  }

  private open(state: SourceState): OpenSource {
    const known = this.opened.get(state);
    if (known !== undefined) return known;
    const { uid, id, tenant, options, budget } = state;
    // A secret whose key was abandoned counts as missing.
    const secrets = state.encryptedSecrets
      .filter((each) => this.cipher.canDecrypt(each, uid))
      .map((each) => this.cipher.decrypt(each, uid));
    const settings = { ...options, provider: state.provider as ProviderName, secrets };
    const source: OpenSource = {
      ...state,
      receiver: receiverOf(id, settings),
      showsToken: providerOf(settings).showsToken === true,
      requests: new Allowance(budget.maxRequestsPerSecond),
      forgedBytes: new Allowance(FORGED_BYTES_PER_SECOND),
      unverified: ownedBy(tenant, `source ${id}`, 'unverified requests'),
      verified: ownedBy(tenant, `source ${id}`, 'verified requests'),
    };
    this.opened.set(state, source);
    return source;
  }
}
