import type { LogAdmin } from '#kafka/client/event-log.js';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { LogRequestInvalid } from '#kafka/client/log.errors.js';
import { allContracts, domainEvents } from '#kafka/contracts/index.js';
import { warningOfUnreadCommands } from '#kafka/transport/connection/commands-off-watch.js';
import {
  InternalTopics,
  partitionsFor,
  purposeOf,
  type TopicPurpose,
} from '#kafka/transport/connection/internal-topics.js';
import { COMMANDS_ARE_OFF, TopicNames } from '#kafka/transport/wire/topic-names.js';
import { requestedKafka } from '#lib/config/kafka.config.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { messageOf } from '#lib/errors/message-of.js';
import { describeMissingPermissions } from './kafka-permissions.js';

/** A line of `millrace doctor`. */
export interface Check {
  readonly name: string;
  readonly ok: boolean;
  readonly detail: string;
}

/** The modules whose transport has `sendsRequests`. */
const ASKING = [
  'access',
  'activity',
  'catalog',
  'queues',
  'scheduler',
  'sources',
  'sqs',
  'subscriptions',
] as const;

/** The topics that a start of all modules creates. */
export function topicsOfStart(names: TopicNames): ReadonlyMap<string, TopicPurpose> {
  const topics = new Map<string, TopicPurpose>([
    [names.installation(), 'installation'],
    [names.rebalances(), 'announcements'],
  ]);
  for (const contract of allContracts.filter((each) => names.has(each)))
    if (contract.kind === 'report') topics.set(names.ofReports(contract), 'reports');
    else topics.set(names.of(contract), contract.kind === 'state' ? 'state' : purposeOf(contract));
  for (const module of ASKING) topics.set(names.replies(module), 'replies');
  return topics;
}

const partitionsOf = (topics: Iterable<readonly [string, TopicPurpose]>): number =>
  [...topics].reduce((sum, [, purpose]) => sum + partitionsFor(purpose), 0);

/**
 * `npm run bench -- footprint` measures these on three brokers, for an idle process with all
 * modules. How its 30 connections depend on the number of brokers is an estimate.
 */
const IDLE = { groups: 14, connections: 9, connectionsPerBroker: 7, requestsPerSecond: 30 };

/** Describes the topics, groups and connections that a new installation needs. */
function describeFootprint(names: TopicNames, brokers: number): Check {
  const topics = topicsOfStart(names);
  const connections = IDLE.connections + IDLE.connectionsPerBroker * brokers;
  const saving = topics.size - topicsOfStart(new TopicNames('', false)).size;
  const detail = [
    `Millrace takes ${topics.size} topics with ${partitionsOf(topics)} partitions, before replication, and ${IDLE.groups} consumer groups.`,
    `Each idle instance holds about ${connections} connections, and sends about ${IDLE.requestsPerSecond} requests a second.`,
    'Your own topics come on top.',
    ...(saving > 0 ? [`MILLRACE_KAFKA_COMMANDS=false saves ${saving} topics.`] : []),
  ].join(' ');
  return { name: 'footprint', ok: true, detail };
}

/** Names what is off, and the places where a command would leave its API key. */
async function describeCommandsOff(
  admin: LogAdmin,
  names: TopicNames,
  brokersCreateTopics: boolean | undefined,
): Promise<readonly Check[]> {
  const events = domainEvents.filter((event) => !names.has(event)).map(({ name }) => name);
  const creation = `${brokersCreateTopics ? 'This Kafka creates topics by itself, so' : 'If this Kafka creates topics by itself,'} a command that nobody serves leaves its API key in a new topic. Set auto.create.topics.enable=false, or let only Millrace create topics with its prefix.`;
  const warnings = [
    brokersCreateTopics === false ? undefined : creation,
    warningOfUnreadCommands(names, await admin.listTopics()),
  ].flatMap((text) => (text === undefined ? [] : `Warning: ${text}`));
  return [`${COMMANDS_ARE_OFF} These events are ${events.join(', ')}.`, ...warnings].map(
    (detail) => ({ name: 'commands', ok: true, detail }),
  );
}

/** Kafka validates each topic alone. So one topic with all missing partitions tests the quota. */
async function checkQuota(admin: LogAdmin, names: TopicNames, prefix: string): Promise<Check> {
  const existing = new Set(await admin.listTopics());
  const missing = [...topicsOfStart(names)].filter(([topic]) => !existing.has(topic));
  if (missing.length === 0) return { name: 'quota', ok: true, detail: 'All topics exist.' };
  const partitions = partitionsOf(missing);
  const need = `A start adds ${missing.length} topics with ${partitions} partitions.`;
  try {
    await admin.validateTopic({ name: `${prefix}quota-trial`, partitions });
    const detail = `${need} Kafka has room for the partitions. It shows a quota of topics only when that is used up, so compare yours.`;
    return { name: 'quota', ok: true, detail };
  } catch (error) {
    if (!(error instanceof LogRequestInvalid)) throw error;
    const detail = `${need} ${error.message} Raise the quota. If this rule applies only to a single topic, a start can still succeed.`;
    return { name: 'quota', ok: false, detail };
  }
}

/**
 * Lets Kafka validate what a start would ask of it. Creates and changes nothing.
 * @throws StartRefused if the settings are invalid, or name no Kafka
 */
export async function tryKafka(env: NodeJS.ProcessEnv): Promise<readonly Check[]> {
  const { brokers, ...settings } = requestedKafka(env);
  if (brokers === undefined) throw new StartRefused('Set KAFKA_BROKERS to the Kafka to check.');
  const kafka = { ...settings, brokers };
  const names = new TopicNames(kafka.prefix, kafka.commands);
  const log = new KafkaEventLog(kafka);
  const checks: Check[] = [];
  const warn = (text: string) =>
    checks.push({ name: 'configs', ok: true, detail: `Warning: ${text}` });
  try {
    for (const text of await log.describeMissingRequests())
      checks.push({ name: 'versions', ok: true, detail: `Warning: ${text}` });
    const lacking = await describeMissingPermissions(kafka);
    if (lacking) checks.push({ name: 'permissions', ok: false, detail: lacking });
    await new InternalTopics(log.admin, { warn, validateOnly: true }).ensure(topicsOfStart(names));
    checks.push({ name: 'kafka', ok: true, detail: "Kafka accepts each of Millrace's topics." });
    checks.push(await checkQuota(log.admin, names, kafka.prefix));
    const { count, createTopics } = await log.describeBrokers();
    checks.push(describeFootprint(names, count));
    if (!names.hasCommands)
      checks.push(...(await describeCommandsOff(log.admin, names, createTopics)));
  } catch (error) {
    checks.push({ name: 'kafka', ok: false, detail: messageOf(error) });
  } finally {
    await log.close();
  }
  return checks;
}
