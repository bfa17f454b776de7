import { Option } from 'commander';

import type { Command } from '../command.js';
import { codeOf, Failure, unless } from '../failure.js';
import type { Session } from '../session.js';
import {
  filterOf,
  filterOption,
  httpUrl,
  jsonObject,
  POSITION_FORMS,
  position,
  typeOption,
  type FilterOptions,
  type Position,
} from '../values.js';
import {
  credentialOptions,
  credentialsOf,
  withCredentialOptions,
  type CredentialOptions,
  type Credentials,
} from './webhook-credentials.js';

const MISSING = 'SUBSCRIPTIONS.NOT_FOUND';

/** The options that only some kinds take. */
const OPTIONS_OF = {
  stream: [],
  queue: ['ordering', 'settings'],
  webhook: ['endpoint', 'ordering', 'settings', ...credentialOptions],
  batch: ['files', 'format', 'settings'],
} as const;

/** The fields of a request that all kinds have. */
type Definition = Pick<Options, 'topic' | 'topics' | 'kind'> & { readonly name?: string | null };

interface Options extends FilterOptions, CredentialOptions {
  readonly name?: string;
  readonly topic?: string;
  readonly topics?: string[] | 'portal';
  readonly kind: keyof typeof OPTIONS_OF;
  readonly start?: ReturnType<typeof startOf>;
  readonly tenant?: string;
  readonly allTenants?: boolean;
  readonly raw?: boolean;
  readonly transform?: object;
  readonly ordering?: string;
  readonly endpoint?: string;
  readonly files?: string;
  readonly format?: string;
  readonly settings?: Credentials & { readonly files?: object };
}

const GROUP = 'group:';

const startOf = (text: string): Position | { group: string } =>
  text.startsWith(GROUP) ? { group: text.slice(GROUP.length) } : position(text);

/** Adds `millrace subscriptions create`. */
export function addCreateSubscription(subscriptions: Command, session: () => Session): void {
  const command = subscriptions
    .command('create <id>')
    .summary('create a subscription, or replace its definition')
    .description(
      'A stream is read in order over a connection. A queue gives each event to one worker. A webhook posts events to a URL. A batch writes them to files. Repeating the command replaces filter and settings, and keeps the position.',
    )
    .option('--topic <topic>', 'the topic whose events it gets')
    .option(
      '--topics <topics>',
      'webhook: several topics with commas between them, or "portal" for all topics of the portal',
      (text) => (text === 'portal' ? text : text.split(',')),
    )
    .addOption(
      new Option('--kind <kind>', 'how it delivers')
        .choices(Object.keys(OPTIONS_OF))
        .makeOptionMandatory(),
    )
    .option(
      '--name <name>',
      "for people; with a tenant's key the default is <id>, and Millrace generates the id",
    )
    .option(
      '--start <position>',
      `${POSITION_FORMS}; or group:billing-server for a consumer group's offsets (default: latest)`,
      startOf,
    )
    .addOption(typeOption())
    .addOption(filterOption())
    .option('--transform <json>', 'shapes the payload, such as {"omit":["email"]}', jsonObject)
    .option('--tenant <tenant>', "only this tenant's events")
    .option('--all-tenants', 'the events of all tenants, on a topic that requires a tenant')
    .option('--raw', 'the bytes of each record, on a topic that decodes them')
    .option(
      '--ordering <ordering>',
      'queue, webhook: key, partition or key-or-partition; their events go one by one',
    )
    .option('--endpoint <url>', "webhook: the receiver's address", httpUrl);
  withCredentialOptions(command)
    .option('--files <url>', 'batch: the destination, such as file:lake or s3://bucket/prefix')
    .option('--format <format>', 'batch: the format of the files, parquet (default) or ndjson')
    .option('--settings <json>', 'other fields of the queue, webhook or batch', jsonObject)
    .examples(
      'subscriptions create live --topic orders --kind stream',
      'subscriptions create payments --topic orders --kind queue --ordering key',
      `subscriptions create exports --topic exports --kind queue --settings '{"perTenant":{"concurrency":2}}'`,
      'subscriptions create mail --topic orders --kind webhook --endpoint https://example.com/hook',
      'subscriptions create lake --topic orders --kind batch --files file:lake --start earliest',
    )
    .action((id, options) => create(session(), id, options));
}

async function settingsOf(options: Options, { host }: Session): Promise<object> {
  const { kind, ordering, endpoint, files, format, settings } = options;
  const own: readonly string[] = OPTIONS_OF[kind];
  for (const name of Object.values(OPTIONS_OF).flat())
    if (options[name] !== undefined && !own.includes(name))
      throw new Failure(
        'usage',
        `A ${kind} does not take --${name.replace(/[A-Z]/g, '-$&').toLowerCase()}.`,
      );
  for (const name of ['endpoint', 'files'] as const)
    if (options[name] === undefined && own.includes(name))
      throw new Failure('usage', `A ${kind} needs --${name}.`);
  if (kind === 'stream') return {};
  if (kind === 'batch')
    return { batch: { ...settings, files: { url: files, format, ...settings?.files } } };
  const credentials = kind === 'webhook' ? await credentialsOf(options, settings, host) : {};
  return { [kind]: { url: endpoint, ordering, ...settings, ...credentials } };
}

const put = (session: Session, id: string, body: Definition) =>
  session.request('PUT', '/v1/subscriptions/{id}', { params: { id }, body });

/** A tenant's key cannot choose an id, so the argument becomes the name, and a repeat finds that. */
async function saveAsTenant(session: Session, id: string, definition: Definition) {
  const post = (body: Definition & { id?: string }) =>
    session.request('POST', '/v1/subscriptions', { body });
  try {
    return { saved: await post({ id, ...definition }), existed: false };
  } catch (error) {
    if (codeOf(error) !== 'AUTH.ID_FORBIDDEN') throw error;
  }
  const body = { ...definition, name: definition.name ?? id };
  const { data } = await session.request('GET', '/v1/subscriptions', {
    query: { name: body.name },
  });
  if (data.length > 1)
    throw new Failure('usage', `Several subscriptions have the name ${body.name}. Give an id.`);
  const [present] = data;
  return {
    saved: await (present ? put(session, present.id, body) : post(body)),
    existed: !!present,
  };
}

async function save(session: Session, id: string, definition: Definition) {
  const present = await unless(
    MISSING,
    session.request('GET', '/v1/subscriptions/{id}', { params: { id } }),
  );
  const name = definition.name ?? present?.name;
  const saved = await unless(MISSING, put(session, id, { ...definition, name }));
  return saved ? { saved, existed: !!present } : saveAsTenant(session, id, definition);
}

async function create(session: Session, id: string, options: Options) {
  if (!options.topic === !options.topics)
    throw new Failure('usage', 'Set either --topic or --topics.');
  const { name, topic, topics, kind, start, tenant, allTenants, raw } = options;
  const definition = {
    name,
    topic,
    topics,
    kind,
    start,
    tenant,
    allTenants,
    raw,
    filter: filterOf(options),
    transform: options.transform,
  };
  const settings = await settingsOf(options, session);
  const { saved, existed } = await save(session, id, { ...definition, ...settings });
  await session.show(
    saved,
    `The ${kind} ${saved.id} on ${saved.currentTopics?.join(', ') ?? topic} is ${saved.status}.`,
  );
  if (existed)
    session.note('It existed already. Settings that you left out have their defaults now.');
  if (kind === 'webhook')
    session.note(`\`millrace subscriptions secret ${saved.id}\` prints its signing secret.`);
}
