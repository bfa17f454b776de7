import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import {
  awaitMessages,
  reencryptJobs,
  reencryptSources,
  reencryptSubscriptions,
} from '#kafka/contracts/encryption.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import {
  InstallationLog,
  type InstallationFacts,
} from '#kafka/transport/installation/installation-log.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { within } from '#lib/async/wait.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { fingerprintOf, keyRingOf } from '#lib/encryption/key-ring.js';
import { RotationNotReady } from '../domain/access.errors.js';
import { verdictOf, type ModuleProgress, type Rotation } from '../domain/key-rotation.js';
import { ReencryptKeys } from './reencrypt-keys.js';

/** The other modules that store something with the encryption key. */
const REQUESTS = [reencryptSubscriptions, reencryptJobs, reencryptSources, awaitMessages];
/** Twice the time that a roll call waits for a silent process. */
const KAFKA_WITHIN_MS = 20_000;

/** Limits a step that would wait for as long as Kafka is down. @throws TransportUnavailable */
export const timely = <T>(step: Promise<T>): Promise<T> =>
  within(KAFKA_WITHIN_MS, step, () => new TransportUnavailable('Kafka did not respond in time.'));

/** Finds out where a rotation of the encryption key stands: from all processes, and the modules. */
@Injectable()
export class SurveyRotation {
  private readonly own: readonly string[];

  constructor(
    @Inject(keysConfig.KEY) keys: ConfigType<typeof keysConfig>,
    @InjectRequestClient('access') private readonly requests: RequestClient,
    private readonly core: TransportCore,
    private readonly reencryptKeys: ReencryptKeys,
  ) {
    this.own = keyRingOf(keys).map(fingerprintOf);
  }

  /** @throws TransportUnavailable, LogError, and the errors of RequestClient.request */
  execute(): Promise<Rotation> {
    return this.withLog(async (log) => {
      const facts = await timely(log.callRoll());
      const rotation = this.rotationOf(facts);
      if (rotation.former.length === 0 || verdictOf(rotation).stage === 'switching')
        return rotation;
      return { ...rotation, modules: await this.askModules(facts, false) };
    });
  }

  /** Follows the installation's topic for the time of some work. */
  async withLog<T>(work: (log: InstallationLog) => Promise<T>): Promise<T> {
    const { log: kafka, topics, names } = this.core;
    const log = new InstallationLog(kafka, topics, names.installation());
    return work(log).finally(() => log.stop());
  }

  /** If Kafka has lost its record, every key of this process may be needed. */
  rotationOf(facts: InstallationFacts, modules: readonly ModuleProgress[] = []): Rotation {
    const { keys = { needed: this.own, retired: [] }, soleKey, processes } = facts;
    const key = this.own[0]!;
    return {
      key,
      former: keys.needed.filter((each) => each !== key),
      retired: keys.retired,
      processes: [...processes.values()],
      soleSince: soleKey?.fingerprint === key ? new Date(soleKey.since) : null,
      modules,
    };
  }

  /**
   * Asks each module that runs, or has ever run.
   * @throws RotationNotReady if a process with another key replies
   */
  askModules(facts: InstallationFacts, reencrypt: boolean): Promise<readonly ModuleProgress[]> {
    const running = new Set([...facts.processes.values()].flatMap(({ modules }) => modules));
    const known = REQUESTS.filter(({ owner }) => running.has(owner) || facts.homes.has(owner));
    const others = known.map(async (contract): Promise<ModuleProgress> => {
      const module = contract.owner;
      if (!running.has(module)) return { module, remaining: null, unreadable: null };
      const { key, ...counts } = await this.requests.request(contract, { reencrypt });
      if (key === this.own[0]) return { module, ...counts };
      throw new RotationNotReady(`A process of ${module} still writes with the key ${key}.`);
    });
    return Promise.all([this.reencryptKeys.execute(reencrypt), ...others]);
  }
}
