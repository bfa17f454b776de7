import type { components } from '@millrace/client';
import { Option } from 'commander';

import { definedPartOf } from '../apply/definitions.js';
import type { Command } from '../command.js';
import { Failure, unless } from '../failure.js';
import { sourceSecrets, type SecretOptions } from '../secrets.js';
import { entriesOf, type Session } from '../session.js';
import { facts } from '../text.js';
import { httpUrl, jsonObject } from '../values.js';

type Definition = components['schemas']['SourceBody'];

const PATH = '/v1/sources/{id}';

interface CreateOptions
  extends SecretOptions, Pick<Definition, 'topic' | 'provider' | 'name' | 'tenant' | 'publicUrl'> {
  readonly settings?: object;
}

const withSecretOptions = (command: Command): Command =>
  command
    .addOption(
      new Option(
        '--secret-env <name>',
        'the environment variable with the secret; repeat it for several',
      )
        .argParser((name, earlier: string[] = []) => [...earlier, name])
        .conflicts('secretFile'),
    )
    .option('--secret-file <path>', 'a file with one secret on each line; - for standard input');

/** Adds `millrace sources`. */
export function addSources(program: Command, session: () => Session): void {
  const sources = program
    .command('sources')
    .summary('receive the webhooks of Stripe, GitHub and others')
    .description(
      "A source has a URL that you give to a provider. Millrace verifies each request with the source's secrets, and publishes it to a topic.",
    )
    .examples(
      'sources create stripe --topic payments --provider stripe --secret-env STRIPE_SECRET',
      'sources refusals stripe',
      'sources set-secrets stripe --secret-env NEW_SECRET --secret-env OLD_SECRET',
    );
  sources
    .command('list', { isDefault: true })
    .description('list the sources with their health')
    .option('--topic <topic>', 'only those of this topic')
    .option('--tenant <tenant>', "only this tenant's")
    .action((only) => list(session(), only));
  withSecretOptions(sources.command('create <id>'))
    .description('create a source, or replace its settings; it keeps its secrets if you give none')
    .requiredOption('--topic <topic>', 'the topic that gets the events')
    .requiredOption(
      '--provider <provider>',
      'such as stripe, github, standard, hmac or token; a wrong name lists all',
    )
    .option('--public-url <url>', 'the URL that the provider calls, if it signs it', httpUrl)
    .option(
      '--name <name>',
      "for people; with a tenant's key the default is <id>, and Millrace generates the id",
    )
    .option('--tenant <tenant>', 'the customer that its events belong to')
    .option('--settings <json>', 'other fields of the source, such as hmac', jsonObject)
    .action((id, options) => create(session(), id, options));
  const add = (name: string, description: string, act: typeof setSecrets) =>
    sources
      .command(`${name} <id>`)
      .description(description)
      .action((id, options) => act(session(), id, options));
  add('show', 'show its URL, settings and health', show);
  add('refusals', 'list the last refused requests, with their reasons', refusals);
  withSecretOptions(add('set-secrets', 'replace its secrets, and keep its settings', setSecrets));
  add('delete', 'delete it, and close its URL', remove);
}

const list = (session: Session, only: { topic?: string; tenant?: string }) =>
  session.list(
    (page) => session.request('GET', '/v1/sources', { query: { ...page, ...only } }),
    ({ id, name, topic, provider, health, lastAcceptedAt, tenant }) => ({
      id,
      name,
      topic,
      provider,
      health: health.state,
      reason: health.reason,
      lastAcceptedAt,
      tenant,
    }),
  );

const put = (session: Session, id: string, body: Definition, headers?: Record<string, string>) =>
  session.request('PUT', PATH, { params: { id }, body, headers });

/** A new source may begin without a secret, because some providers tell it only for a URL. */
const post = (session: Session, body: Definition & { id?: string }) =>
  session.request('POST', '/v1/sources', { body: { ...body, secrets: body.secrets ?? [] } });

/** A tenant's key cannot choose an id, so the argument becomes the name, and a repeat finds that. */
async function saveAsTenant(session: Session, id: string, definition: Definition) {
  const body = { ...definition, name: definition.name ?? id };
  const own = await entriesOf((query) => session.request('GET', '/v1/sources', { query }));
  const [present, other] = own.filter(({ name }) => name === body.name);
  if (other) throw new Failure('usage', `Several sources have the name ${body.name}. Give an id.`);
  const saved = await (present ? put(session, present.id, body) : post(session, body));
  return { saved, existed: !!present };
}

async function save(session: Session, id: string, definition: Definition) {
  const present = await unless(
    'SOURCES.NOT_FOUND',
    session.request('GET', PATH, { params: { id } }),
  );
  if (present) {
    const name = definition.name ?? present.name;
    return { saved: await put(session, id, { ...definition, name }), existed: true };
  }
  const saved = await unless('AUTH.ID_FORBIDDEN', post(session, { id, ...definition }));
  return saved ? { saved, existed: false } : saveAsTenant(session, id, definition);
}

async function create(session: Session, id: string, options: CreateOptions) {
  const { topic, provider, name, tenant, publicUrl, settings } = options;
  const secrets = await sourceSecrets(session.host, options);
  const definition = { topic, provider, name, tenant, publicUrl, secrets, ...settings };
  const { saved, existed } = await save(session, id, definition);
  await session.show(saved, `The source ${saved.id} publishes to ${topic}. Its URL: ${saved.url}`);
  if (existed)
    session.note('It existed already. Settings that you left out have their defaults now.');
  if (saved.secretCount === 0)
    session.note(
      `It refuses all requests until you run \`millrace sources set-secrets ${saved.id}\`.`,
    );
}

async function setSecrets(session: Session, id: string, options: SecretOptions) {
  const secrets = await sourceSecrets(session.host, options);
  if (secrets === undefined)
    throw new Failure('usage', 'Give the secrets with --secret-env or --secret-file.');
  const present = await session.tagged((request) => request('GET', PATH, { params: { id } }));
  const body = { ...definedPartOf(present), secrets } as Definition;
  const saved = await put(session, id, body, { 'if-match': present.etag });
  await session.show(saved, `Secrets of the source ${id}: ${saved.secretCount}.`);
}

async function show(session: Session, id: string) {
  const found = await session.request('GET', PATH, { params: { id } });
  const { state, message, since } = found.health;
  await session.show(found, facts({ ...found, health: state, reason: message, since }));
}

const refusals = (session: Session, id: string) =>
  session.list(
    (query) => session.request('GET', `${PATH}/refusals`, { params: { id }, query }),
    ({ at, reason, eventType, eventId, detail }) => ({ at, reason, eventType, eventId, detail }),
  );

async function remove(session: Session, id: string) {
  await session.request('DELETE', PATH, { params: { id } });
  await session.show({ deleted: id }, `The source ${id} is deleted.`);
}
