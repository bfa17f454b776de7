import type {
  CreateTopicOptions,
  LogAdmin,
  TopicDescription,
  ValidatedTopic,
} from '../event-log.js';
import { LogRequestInvalid, LogTooFewBrokers } from '../log.errors.js';

export type Configs = Readonly<Record<string, string>>;

/** Whether Kafka would refuse the request again. Missing brokers may be starting. */
export const isRefusal = (error: unknown): error is LogRequestInvalid =>
  error instanceof LogRequestInvalid && !(error instanceof LogTooFewBrokers);

/** The calls that take configs. */
export type ConfigAdmin = Pick<LogAdmin, 'createTopic' | 'validateTopic' | 'setTopicConfigs'>;

/** Divides configs into preferred and required ones. */
export interface ConfigRules {
  /** For each preferred config, a sentence on what weakens without it. All others are required. */
  readonly preferred: Readonly<Record<string, string>>;
  /** A topic's required values, which replace refused ones. */
  readonly least?: (topic: string, wanted: Configs) => Configs;
}

/**
 * Like `LogAdmin`, but leaves out the preferred configs that Kafka refuses, and warns once of each
 * (docs/design/topics.md#configs-that-kafka-refuses). Each method throws LogRequestInvalid if Kafka
 * also refuses the required ones.
 */
export class ConfigFallback {
  private readonly warned = new Set<string>();

  constructor(
    private readonly admin: ConfigAdmin,
    private readonly rules: ConfigRules,
    private readonly warn: (text: string) => void,
  ) {}

  createTopic(topic: CreateTopicOptions): Promise<TopicDescription> {
    return this.withAllowed(
      topic,
      (configs) => this.admin.createTopic({ ...topic, configs }),
      (configs) => this.admin.validateTopic({ ...topic, configs }),
    );
  }

  validateTopic(topic: CreateTopicOptions): Promise<ValidatedTopic> {
    const validate = (configs: Configs) => this.admin.validateTopic({ ...topic, configs });
    return this.withAllowed(topic, validate, validate);
  }

  setTopicConfigs(
    name: string,
    configs: Configs,
    options = { validateOnly: false },
  ): Promise<void> {
    const setter = (validateOnly: boolean) => async (some: Configs) => {
      if (Object.keys(some).length > 0)
        await this.admin.setTopicConfigs(name, some, { validateOnly });
    };
    return this.withAllowed({ name, configs }, setter(options.validateOnly), setter(true));
  }

  private async withAllowed<Result>(
    { name: topic, configs: wanted = {} }: CreateTopicOptions,
    apply: (configs: Configs) => Promise<Result>,
    validate: (configs: Configs) => Promise<unknown>,
  ): Promise<Result> {
    const { preferred } = this.rules;
    const least = this.rules.least?.(topic, wanted) ?? {};
    const optional = Object.keys(preferred).filter(
      (name) => name in wanted && wanted[name] !== least[name],
    );
    try {
      return await apply(wanted);
    } catch (error) {
      if (!isRefusal(error) || optional.length === 0) throw error;
    }
    const allowed = Object.fromEntries(
      Object.entries(wanted)
        .filter(([name]) => !optional.includes(name) || name in least)
        .map(([name, value]) => [name, least[name] ?? value]),
    );
    // A policy's message is free text, so only a trial shows which config it means.
    const refusals = new Map<string, string>();
    for (const name of optional) {
      try {
        await validate({ ...allowed, [name]: wanted[name]! });
        allowed[name] = wanted[name]!;
      } catch (error) {
        if (!isRefusal(error)) throw error;
        refusals.set(name, error.message);
      }
    }
    const result = await apply(allowed);
    for (const [name, reason] of refusals) {
      if (this.warned.has(name)) continue;
      this.warned.add(name);
      this.warn(`Kafka refuses ${name}=${wanted[name]}. ${preferred[name]} ${reason}`);
    }
    return result;
  }
}
