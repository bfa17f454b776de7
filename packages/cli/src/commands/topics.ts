import { stringify } from '@millrace/client';
import { Option } from 'commander';

import type { Command } from '../command.js';
import { codeOf, Failure } from '../failure.js';
import type { Session } from '../session.js';
import { facts } from '../text.js';
import { atLeast, duration, jsonObject } from '../values.js';
import { addTryFilter } from './try-filter.js';

const PATH = '/v1/topics/{topic}';
const TYPE_PATH = '/v1/topics/{topic}/schemas/{type}';

/** The list of topics names this many that could be adopted. */
const MENTIONED = 5;

const retentionOf = (text: string): number => (text === 'forever' ? -1 : duration(text));

const windowOf = (text: string): number => (text === 'off' ? 0 : duration(text));

const DECODE_MODES = ['registry', 'registry-values', 'none'] as const;
type DecodeMode = (typeof DECODE_MODES)[number];

const decodeOption = () =>
  new Option('--decode <mode>', 'registry: turn Avro and Protobuf into JSON').choices(DECODE_MODES);

const HEADER_MODES = ['check', 'trust', 'ignore'] as const;
type HeaderMode = (typeof HEADER_MODES)[number];

const headersOption = () =>
  new Option(
    '--cloud-events-headers <mode>',
    'ignore: a stream processor has copied them from its input',
  ).choices(HEADER_MODES);

/** Adds `millrace topics`. */
export function addTopics(program: Command, session: () => Session): void {
  const topics = program
    .command('topics')
    .summary('list, create, adopt, show and delete topics')
    .description(
      "A topic is a log of events, split into partitions. An event's offset is its number in its partition. Reading removes nothing: events stay until the retention ends.",
    )
    .examples('topics create orders --partitions 4 --retention 30d', 'topics show orders');
  topics
    .command('list', { isDefault: true })
    .description('list the topics')
    .action(() => list(session()));
  topics
    .command('create <topic>')
    .description('create a topic, or change its settings')
    .option('--partitions <number>', 'how many readers can share a stream (default: 4)', atLeast(1))
    .option('--retention <duration>', 'how long events stay: 12h, 30d, forever', retentionOf)
    .option(
      '--deduplication <duration>',
      'how long a repeated id is dropped: 1h, 7d, off',
      windowOf,
    )
    .option('--require-tenant', 'refuse events and subscriptions that name no tenant')
    .option('--no-require-tenant', 'accept them again')
    .option('--open-to-tenants', "let tenants' keys use it without naming it")
    .option('--no-open-to-tenants', 'close it to them again')
    .option('--portal', 'let customers manage their webhooks on it in the portal')
    .option('--no-portal', 'hide it from the portal again')
    .option(
      '--customer-transform <json>',
      'hide fields from customers: {"omit":["cost"]}',
      jsonObject,
    )
    .option('--no-customer-transform', 'show them all fields again')
    .addOption(decodeOption())
    .addOption(headersOption())
    .option('--settings <json>', 'other fields of the topic', jsonObject)
    .action((topic, options) => create(session(), topic, options));
  topics
    .command('adopt [topics...]')
    .description('add topics of Kafka to the catalog, unchanged; without a name, list them')
    .addOption(decodeOption())
    .addOption(headersOption())
    .action((names, options) =>
      names.length === 0 ? listAdoptable(session()) : adoptAll(session(), names, options),
    );
  topics
    .command('show <topic>')
    .description("show its settings, and each partition's first and next offset")
    .action((topic) => show(session(), topic));
  topics
    .command('delete <topic>')
    .description('delete a topic that has no subscriptions')
    .option('--with-events', 'confirm that its events are deleted too')
    .option('--force', 'confirm that what publishes to it breaks, and what is scheduled is deleted')
    .action((topic, confirmed) => remove(session(), topic, confirmed));
  topics
    .command('types <topic> [type]')
    .description('list its event types, or show one with its schema and examples')
    .action((topic, type) =>
      type === undefined ? listTypes(session(), topic) : showType(session(), topic, type),
    );
  topics
    .command('delete-type <topic> <type>')
    .description('remove an event type, with all versions of its schema')
    .action((topic, type) => removeType(session(), topic, type));
  addTryFilter(topics, session);
}

const listTypes = (session: Session, topic: string) =>
  session.list(
    (query) => session.request('GET', `${PATH}/schemas`, { params: { topic }, query }),
    ({ type, newestVersion, exampleCount, deprecated, description }) => ({
      type,
      version: newestVersion || null,
      examples: exampleCount,
      deprecated,
      description: description.split('\n')[0],
    }),
  );

async function showType(session: Session, topic: string, type: string) {
  const found = await session.request('GET', TYPE_PATH, { params: { topic, type } });
  await session.show(found, stringify(found, 2));
}

async function removeType(session: Session, topic: string, type: string) {
  await session.request('DELETE', TYPE_PATH, { params: { topic, type } });
  await session.show({ deleted: type }, `The type ${type} of ${topic} is deleted.`);
}

async function list(session: Session) {
  await session.list(
    (query) => session.request('GET', '/v1/topics', { query }),
    ({ name, partitions, retentionSeconds, status }) => ({
      name,
      partitions,
      retentionSeconds,
      status,
    }),
  );
  const others = await session
    .request('GET', '/v1/adoptable-topics', { query: { limit: MENTIONED } })
    // Only a key without limits may know of them, and the list above needs no Kafka.
    .catch((error: unknown) => {
      if (codeOf(error) === undefined) throw error;
    });
  if (!others?.data.length) return;
  const names = others.data.map(({ name }) => name).join(', ') + (others.nextCursor ? ', …' : '');
  session.note(`Kafka has further topics: ${names}. \`millrace topics adopt\` adds them.`);
}

async function create(
  session: Session,
  topic: string,
  options: {
    partitions?: number;
    retention?: number;
    deduplication?: number;
    requireTenant?: boolean;
    openToTenants?: boolean;
    portal?: boolean;
    customerTransform?: object | false;
    decode?: DecodeMode;
    cloudEventsHeaders?: HeaderMode;
    settings?: object;
  },
) {
  const body = {
    partitions: options.partitions,
    retentionSeconds: options.retention,
    deduplicationSeconds: options.deduplication,
    requireTenant: options.requireTenant,
    openToTenants: options.openToTenants,
    portal: options.portal,
    customerTransform: options.customerTransform === false ? null : options.customerTransform,
    decode: options.decode,
    cloudEventsHeaders: options.cloudEventsHeaders,
    ...options.settings,
  };
  const request = { params: { topic }, query: { adopt: false }, body };
  const saved = await session.request('PUT', PATH, request);
  await session.show(saved, `The topic ${topic} is ready. Partitions: ${saved.partitions}.`);
}

const listAdoptable = (session: Session) =>
  session.list(
    (query) => session.request('GET', '/v1/adoptable-topics', { query }),
    ({ name }) => ({ name }),
  );

/** It stops at the first failure. Adopting a topic again changes nothing. */
async function adoptAll(
  session: Session,
  topics: readonly string[],
  body: { decode?: DecodeMode; cloudEventsHeaders?: HeaderMode },
) {
  for (const topic of topics) {
    const request = { params: { topic }, query: { adopt: true }, body };
    const saved = await session.request('PUT', PATH, request);
    await session.show(saved, `The topic ${topic} is ready. Partitions: ${saved.partitions}.`);
  }
}

async function show(session: Session, topic: string) {
  const params = { topic };
  const found = await session.request('GET', PATH, { params });
  const { partitions = [], offlinePartitions } =
    found.status === 'missing' ? {} : await session.request('GET', `${PATH}/offsets`, { params });
  const offsets = partitions.map(({ partition, fromOffset, toOffset }) => ({
    partition,
    firstOffset: fromOffset,
    nextOffset: toOffset,
  }));
  const shown = { ...found, offlinePartitions };
  await session.show({ ...shown, offsets }, facts(shown, offsets));
  for (const partition of offlinePartitions ?? [])
    session.note(`warning: Partition ${partition} has no leader, so its offsets are unknown.`);
}

async function remove(
  session: Session,
  topic: string,
  { withEvents, force }: { withEvents?: boolean; force?: boolean },
) {
  const params = { topic };
  if (!withEvents && (await session.request('GET', PATH, { params })).managed)
    throw new Failure('usage', `This deletes all events of ${topic}. Confirm with --with-events.`);
  const query = { data: withEvents ? 'delete' : undefined, force } as const;
  await session.request('DELETE', PATH, { params, query });
  await session.show({ deleted: topic }, `The topic ${topic} is deleted.`);
}
