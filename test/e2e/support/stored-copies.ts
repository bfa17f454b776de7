import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { withSession } from '#lib/database/session.js';
import { moduleNames } from '#model/module-names.js';
import type { Installation } from '../../support/installation.js';
import { notificationsTopicOf } from '../../support/notifications.js';

type Content = readonly [place: string, text: string];

const tablesOf = (databaseUrl: string): Promise<Content[]> =>
  withSession(databaseUrl, async (session) => {
    await session.query(`SET bytea_output = 'escape'`);
    const tables = await session.query<{ name: string }[]>(
      `SELECT format('%I.%I', nspname, relname) AS name
       FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
       WHERE nspname = ANY ($1) AND relkind IN ('r', 'p') AND NOT relispartition`,
      [moduleNames],
    );
    const found: Content[] = [];
    for (const { name } of tables)
      found.push([name, JSON.stringify(await session.query(`SELECT t::text FROM ${name} t`))]);
    return found;
  });

async function textOf(log: KafkaEventLog, topic: string): Promise<string> {
  const starts = await log.admin.offsets(topic, 'earliest');
  let text = '';
  for (const [partition, end] of await log.admin.offsets(topic, 'latest')) {
    let offset = starts.get(partition)!;
    const reader = log.read({ topic, partition, offset });
    while (offset < end) {
      const { records, nextOffset } = await reader.next();
      for (const { key, value, headers } of records)
        text += [key, value, ...headers.map((header) => header.value)].join();
      offset = nextOffset;
    }
    await reader.close();
  }
  return text;
}

/**
 * Reads all tables of an installation, and all topics that Millrace fills itself.
 * @returns a function that names those with a text
 */
export async function searchStorage(
  installation: Installation,
): Promise<(text: string) => string[]> {
  const { brokers, prefix } = installation.kafka;
  const databases = new Set(moduleNames.map((module) => installation.databaseUrlOf(module)));
  const contents = (await Promise.all([...databases].map(tablesOf))).flat();
  const log = new KafkaEventLog({ brokers, ssl: false });
  try {
    for (const topic of await log.admin.listTopics())
      if (topic.startsWith(prefix) || topic === notificationsTopicOf(prefix))
        contents.push([topic.replace(prefix, 'Kafka: '), await textOf(log, topic)]);
  } finally {
    await log.close();
  }
  return (wanted) => contents.filter(([, text]) => text.includes(wanted)).map(([place]) => place);
}
