import { InvalidArgumentError } from 'commander';

import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { facts } from '../text.js';
import { futureTime } from '../values.js';

const PATH = '/v1/keys/{id}';
const SCOPES = [
  'publish',
  'read',
  'inspect',
  'browse',
  'operate',
  'consume',
  'manage',
  'admin',
] as const;
type Scope = (typeof SCOPES)[number];

interface CreateOptions {
  readonly scopes: Scope[];
  readonly topics?: string[];
  readonly subscriptions?: string[];
  readonly publishTopics?: string[];
  readonly tenant?: string;
  readonly expires?: string;
  readonly sqs?: boolean;
}

/** A repeated option adds to the list. */
const names = (text: string, earlier: readonly string[] = []): string[] => [
  ...earlier,
  ...(text.match(/[^\s,]+/g) ?? []),
];

function scopesOf(text: string, earlier?: readonly Scope[]): Scope[] {
  const scopes = names(text, earlier) as Scope[];
  if (scopes.length > 0 && scopes.every((scope) => SCOPES.includes(scope))) return scopes;
  throw new InvalidArgumentError(`Use one or more of ${SCOPES.join(',')}.`);
}

/** Adds `millrace keys`. */
export function addKeys(program: Command, session: () => Session): void {
  const keys = program
    .command('keys')
    .summary('list, create, show and revoke API keys')
    .description(
      'Give each program a key with only the rights that it needs. These commands need the scope admin.',
    )
    .examples('keys create shop --scopes publish --topics orders --expires 90d', 'keys show shop');
  keys
    .command('list', { isDefault: true })
    .description('list the keys, with their expiry and last use')
    .action(() => list(session()));
  keys
    .command('create [id]')
    .description('create a key, and print it: Millrace cannot show it again')
    .requiredOption('--scopes <scopes>', `what it may do: ${SCOPES.join(',')}`, scopesOf)
    .option('--topics <names>', 'limit it to these topics, separated by commas', names)
    .option(
      '--subscriptions <ids>',
      'limit it to these subscriptions, and publishing to their topics',
      names,
    )
    .option('--publish-topics <names>', 'with --subscriptions: let it publish here too', names)
    .option('--tenant <tenant>', "limit it to this tenant's events and subscriptions")
    .option('--expires <when>', '90d, 2031-03-01 (UTC) or a time (default: never)', futureTime)
    .option('--sqs', 'print credentials for SQS clients; --json also shows the key for REST')
    .action((id, options) => create(session(), id, options));
  keys
    .command('show <id>')
    .description('show its rights, expiry and last use')
    .action((id) => show(session(), id));
  keys
    .command('revoke <id>')
    .description('end a key for good, with its streams, read tokens and sessions')
    .action((id) => revoke(session(), id));
}

const list = (session: Session) =>
  session.list(
    (query) => session.request('GET', '/v1/keys', { query }),
    ({ id, scopes, tenant, status, expiresAt, lastUsedAt, createdBy }) => ({
      id,
      scopes: scopes.join(','),
      tenant,
      status,
      expiresAt,
      lastUsedAt,
      createdBy,
    }),
  );

/** Standard output has only the key or the credentials, so that a script can capture them. */
async function create(
  session: Session,
  id: string | undefined,
  { expires: expiresAt, ...rights }: CreateOptions,
) {
  const created = await session.request('POST', '/v1/keys', { body: { id, expiresAt, ...rights } });
  const text = created.sqs
    ? `AWS_ACCESS_KEY_ID=${created.accessKeyId}\nAWS_SECRET_ACCESS_KEY=${created.secretAccessKey}`
    : created.key;
  await session.show(created, text);
  const end = created.expiresAt === null ? 'never expires' : `expires at ${created.expiresAt}`;
  session.note(`The key ${created.id} ${end}. Store it now: Millrace cannot show it again.`);
}

async function show(session: Session, id: string) {
  const key = await session.request('GET', PATH, { params: { id } });
  const { expiresAt, lastUsedAt } = key;
  const times = { expiresAt: expiresAt ?? 'never', lastUsedAt: lastUsedAt ?? 'no use is known' };
  await session.show(key, facts({ ...key, ...times }));
}

async function revoke(session: Session, id: string) {
  await session.request('DELETE', PATH, { params: { id } });
  await session.show({ revoked: id }, `The key ${id} is revoked.`);
}
