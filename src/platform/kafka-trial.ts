import type { LogAdmin } from '#kafka/client/event-log.js';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { LogRequestInvalid } from '#kafka/client/log.errors.js';
import { allContracts } from '#kafka/contracts/index.js';
import {
  InternalTopics,
  partitionsFor,
  purposeOf,
  type TopicPurpose,
} from '#kafka/transport/connection/internal-topics.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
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
export function topicsOfStart(prefix: string): ReadonlyMap<string, TopicPurpose> {
  const names = new TopicNames(prefix);
  const topics = new Map<string, TopicPurpose>([[names.installation(), 'installation']]);
  for (const contract of allContracts)
    if (contract.kind === 'report') topics.set(names.ofReports(contract), 'reports');
    else topics.set(names.of(contract), contract.kind === 'state' ? 'state' : purposeOf(contract));
  for (const module of ASKING) topics.set(names.replies(module), 'replies');
  return topics;
}

/** Kafka validates each topic alone. So one topic with all missing partitions tests the quota. */
async function checkQuota(admin: LogAdmin, prefix: string): Promise<Check> {
  const existing = new Set(await admin.listTopics());
  const missing = [...topicsOfStart(prefix)].filter(([topic]) => !existing.has(topic));
  if (missing.length === 0) return { name: 'quota', ok: true, detail: 'All topics exist.' };
  const partitions = missing.reduce((sum, [, purpose]) => sum + partitionsFor(purpose), 0);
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
  const log = new KafkaEventLog(kafka);
  const checks: Check[] = [];
  const warn = (text: string) =>
    checks.push({ name: 'configs', ok: true, detail: `Warning: ${text}` });
  try {
    const lacking = await describeMissingPermissions(kafka);
    if (lacking) checks.push({ name: 'permissions', ok: false, detail: lacking });
    await new InternalTopics(log.admin, { warn, validateOnly: true }).ensure(
      topicsOfStart(kafka.prefix),
    );
    checks.push({ name: 'kafka', ok: true, detail: "Kafka accepts each of Millrace's topics." });
    checks.push(await checkQuota(log.admin, kafka.prefix));
  } catch (error) {
    checks.push({ name: 'kafka', ok: false, detail: messageOf(error) });
  } finally {
    await log.close();
  }
  return checks;
}
