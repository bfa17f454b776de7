import { ErrorCode, KafkaError } from '@millrace/kafka-protocol/error-codes.js';
import { array, bool, int32, int8, string } from '@millrace/kafka-protocol/grammar/types.js';
import { ConfigOperation, ResourceType } from '@millrace/kafka-protocol/messages/constants.js';
import type { Broker } from '../broker.js';
import { TOPIC_CONFIGS } from '../topics/config-definitions.js';
import { listOf, validateConfigs, type ConfigValues } from '../topics/config-values.js';
import { api } from './api.js';
import { repeated } from './duplicates.js';
import { resultOf } from './error-code-of.js';
import { errorFields } from './error-fields.js';

const response = {
  throttleTimeMs: int32().or(0),
  responses: array({
    ...errorFields,
    resourceType: int8(),
    resourceName: string(),
  }),
};

/** AlterConfigs: replaces all configurations of topics. Missing ones return to their default. */
export const alterConfigs = api({
  key: 33,
  name: 'AlterConfigs',
  versions: '0-2',
  flexibleFrom: 2,
  request: {
    resources: array({
      resourceType: int8(),
      resourceName: string(),
      configs: array({
        name: string(),
        value: string().nullable(),
      }),
    }),
    validateOnly: bool(),
  },
  response,
  handle: (input, { broker }) =>
    alterTopicConfigs(broker, input, ({ configs }) =>
      Object.fromEntries(configs.map(({ name, value }) => [name, value])),
    ),
});

/** IncrementalAlterConfigs: changes only the named configurations of topics (KIP-339). */
export const incrementalAlterConfigs = api({
  key: 44,
  name: 'IncrementalAlterConfigs',
  versions: '0-1',
  flexibleFrom: 1,
  request: {
    resources: array({
      resourceType: int8(),
      resourceName: string(),
      configs: array({
        name: string(),
        configOperation: int8(),
        value: string().nullable(),
      }),
    }),
    validateOnly: bool(),
  },
  response,
  handle: (input, { broker }) =>
    alterTopicConfigs(broker, input, ({ configs }, current) =>
      configs.reduce<NewValues>(
        (values, change) => applied(values, change, broker.topics.defaults),
        current,
      ),
    ),
});

type NewValues = Readonly<Record<string, string | null>>;

interface ConfigChange {
  readonly name: string;
  readonly value: string | null;
  /** A ConfigOperation; AlterConfigs always sets. */
  readonly configOperation?: number;
}

interface ConfigTarget {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly ConfigChange[];
}

/**
 * Changes the configurations of topics, one topic after the other.
 * @param change returns a topic's new configurations; called only for valid requests
 */
async function alterTopicConfigs<T extends ConfigTarget>(
  broker: Broker,
  { resources, validateOnly }: { readonly resources: readonly T[]; readonly validateOnly: boolean },
  change: (target: T, current: ConfigValues) => NewValues,
) {
  const keyOf = ({ resourceType, resourceName }: T): string => `${resourceType}/${resourceName}`;
  const duplicates = repeated(resources.map(keyOf));
  const responses = [];
  for (const target of resources) {
    const { resourceType, resourceName } = target;
    const result = await resultOf(async () => {
      validateTarget(target, duplicates.has(keyOf(target)));
      const topic = broker.topics.require(resourceName);
      const changeConfigs = (current: ConfigValues): NewValues => change(target, current);
      if (validateOnly) validateConfigs(changeConfigs(topic.configs));
      else await broker.topics.configure(topic, changeConfigs);
    });
    responses.push({ ...result, resourceType, resourceName });
  }
  return { responses };
}

/** @throws KafkaError INVALID_REQUEST */
function validateTarget({ resourceType, configs }: ConfigTarget, isDuplicate: boolean): void {
  const invalid = (message: string) => new KafkaError(ErrorCode.INVALID_REQUEST, message);
  if (isDuplicate || repeated(configs.map(({ name }) => name)).size > 0) {
    throw invalid('The request names a resource or a configuration twice.');
  }
  if (configs.some((config) => config.value === null && config.configOperation !== DELETE)) {
    throw invalid('A value may be null only if the configuration is deleted.');
  }
  if (resourceType !== ResourceType.TOPIC) {
    throw invalid('Only the configurations of topics can be changed.');
  }
}

const { SET, DELETE, APPEND, SUBTRACT } = ConfigOperation;

function applied(
  values: NewValues,
  { name, configOperation, value }: Required<ConfigChange>,
  defaults: ConfigValues,
): NewValues {
  if (configOperation === SET) return { ...values, [name]: value };
  if (configOperation === DELETE) {
    return Object.fromEntries(Object.entries(values).filter(([other]) => other !== name));
  }
  const definition = TOPIC_CONFIGS[name];
  if (definition?.type !== 'list' || (configOperation !== APPEND && configOperation !== SUBTRACT)) {
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Can't ${configOperation === APPEND ? 'append to' : 'subtract from'} config ${name} because its type is not LIST.`,
    );
  }
  const current = listOf(values[name] ?? defaults[name] ?? definition.fallback);
  const named = listOf(value ?? '');
  const result =
    configOperation === APPEND
      ? [...new Set([...current, ...named])]
      : current.filter((item) => !named.includes(item));
  return { ...values, [name]: result.join(',') };
}
