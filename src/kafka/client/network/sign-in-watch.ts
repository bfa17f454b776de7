import { Inject, Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { TaskRunner } from '#lib/async/task-runner.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import {
  defineCounter,
  defineGauge,
  MetricsRegistry,
  type Sample,
} from '#lib/metrics/metrics-registry.js';
import { SIGN_IN_TROUBLE } from '../log.errors.js';
import { credentialsOf, type Credentials } from './connection-options.js';

const EVERY_MS = 2_000;

const signIns = defineCounter(
  'millrace_kafka_sign_ins_total',
  'Sign-ins with SASL: on new connections, renewed on open ones, and failed.',
);
const failing = defineGauge(
  'millrace_kafka_sign_in_failing',
  '1 while no token can be had, Kafka refuses the sign-in, or the TLS files are unusable.',
);
const expiry = defineGauge(
  'millrace_kafka_credential_expiry_timestamp_seconds',
  'When the token or the client certificate for Kafka expires.',
);

/**
 * Renews the token before a connection needs it, and reports trouble with the credentials. Open
 * connections hide such trouble until their sessions end.
 */
@Injectable()
export class SignInWatch implements OnApplicationBootstrap {
  private readonly logger = new Logger('KafkaSignIn');
  private readonly credentials: Credentials;
  private hasWarned = false;

  constructor(
    @Inject(kafkaConfig.KEY) kafka: ConfigType<typeof kafkaConfig>,
    private readonly health: HealthRegistry,
    private readonly metrics: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    this.credentials = credentialsOf(kafka);
  }

  onApplicationBootstrap(): void {
    if ((this.credentials.sasl ?? this.credentials.files) === undefined) return;
    // Only a warning: the check `kafka` fails once the trouble does harm.
    this.health.register('kafka-sign-in', async () => ({
      ok: true,
      detail: this.problem && SIGN_IN_TROUBLE,
    }));
    this.metrics.addCollector(() => this.samples());
    this.tasks.add({
      name: 'Checking the credentials for Kafka',
      everyMs: EVERY_MS,
      run: () => this.check(),
    });
  }

  private get problem(): string | undefined {
    return this.credentials.sasl?.problem ?? this.credentials.files?.problem;
  }

  private check(): void {
    this.credentials.sasl?.refresh();
    this.credentials.files?.current();
    const { problem } = this;
    if (problem !== undefined && !this.hasWarned) this.logger.warn(problem);
    if (problem === undefined && this.hasWarned) this.logger.log('The credentials work again.');
    this.hasWarned = problem !== undefined;
  }

  private samples(): Sample[] {
    const { sasl, files } = this.credentials;
    const ends = { token: sasl?.tokenExpiresAt, certificate: files?.current().expiresAt };
    return [
      { metric: failing, labels: {}, value: Number(this.problem !== undefined) },
      ...Object.entries(sasl?.counts ?? {}).map(([outcome, value]) => ({
        metric: signIns,
        labels: { outcome },
        value,
      })),
      ...Object.entries(ends).flatMap(([credential, at]) =>
        at ? { metric: expiry, labels: { credential }, value: at.getTime() / 1_000 } : [],
      ),
    ];
  }
}
