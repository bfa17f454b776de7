import type { components } from '@millrace/client';

import type { Command } from '../command.js';
import { unless } from '../failure.js';
import type { Session } from '../session.js';
import { facts } from '../text.js';
import { atLeast, duration, jsonObject } from '../values.js';
import { addTenantDeletion } from './tenant-deletion.js';

type Details = components['schemas']['TenantDetailsView'];

const PATH = '/v1/tenants/{id}';
const NO_LIMIT = 'none';

interface SetOptions {
  readonly name?: string;
  readonly metadata?: Record<string, string>;
  readonly endpoints?: number | typeof NO_LIMIT;
  readonly eventsPerSecond?: number | typeof NO_LIMIT;
}

interface LinkOptions {
  readonly readOnly?: boolean;
  readonly expiresIn?: number;
  readonly company?: string;
  readonly logo?: string;
  readonly color?: string;
}

const limit = (least: number) => (text: string) =>
  text === NO_LIMIT ? NO_LIMIT : atLeast(least)(text);

/** Adds `millrace tenants`. */
export function addTenants(program: Command, session: () => Session): void {
  const tenants = program
    .command('tenants')
    .summary('register your customers, and limit them')
    .description(
      'A tenant is a customer. It works as soon as an event or a key names it. Register it to give it a name and limits, and to see its health.',
    )
    .examples(
      'tenants set acme --name Acme --endpoints 5 --events-per-second 100',
      'tenants list --prefix ac',
    );
  tenants
    .command('list', { isDefault: true })
    .description('list the registered tenants with their health')
    .option('--prefix <text>', 'only those whose id or name begins like this')
    .action((only) => list(session(), only));
  tenants
    .command('set <id>')
    .description('register a tenant, or change it; what you leave out stays')
    .option('--name <name>', 'for people')
    .option('--metadata <json>', 'your own notes, as texts by name; replaces them all', jsonObject)
    .option('--endpoints <n>', 'the most webhook subscriptions, or none for no limit', limit(0))
    .option('--events-per-second <n>', 'over all topics, or none for no limit', limit(1))
    .action((id, options) => set(session(), id, options));
  tenants
    .command('show <id>')
    .description('show its limits, health and last activity')
    .action((id) => show(session(), id));
  tenants
    .command('portal-link <id>')
    .description("print a link to the tenant's portal; it works once")
    .option('--read-only', 'the customer can only look')
    .option('--expires-in <duration>', 'how long it waits to be used: 1h, 7d', duration)
    .option('--company <name>', "your company's name")
    .option('--logo <url>', 'an https: or data: URL')
    .option('--color <#rrggbb>', 'of buttons and links')
    .action((id, options) => portalLink(session(), id, options));
  addTenantDeletion(tenants, session);
}

const summaryOf = ({ id, name, status, health, activity }: Details) => ({
  id,
  name,
  status,
  health: health?.state ?? 'unknown',
  endpoints: health?.endpoints ?? 'unknown',
  ...(activity ?? { lastPublishedAt: 'unknown', lastDeliveredAt: 'unknown' }),
});

const list = (session: Session, only: { prefix?: string }) =>
  session.list(
    (page) => session.request('GET', '/v1/tenants', { query: { ...page, ...only } }),
    summaryOf,
  );

async function set(session: Session, id: string, options: SetOptions) {
  const params = { id };
  const present = await unless(
    'TENANTS.NOT_FOUND',
    session.tagged((request) => request('GET', PATH, { params })),
  );
  const { name = present?.name, metadata = present?.metadata } = options;
  const limitOf = (field: 'endpoints' | 'eventsPerSecond') => {
    const given = options[field];
    return given === NO_LIMIT ? null : (given ?? present?.limits[field]);
  };
  const limits = { endpoints: limitOf('endpoints'), eventsPerSecond: limitOf('eventsPerSecond') };
  const headers = present && { 'if-match': present.etag };
  const saved = await session.request('PUT', PATH, {
    params,
    body: { name, metadata, limits },
    headers,
  });
  await session.show(saved, `The tenant ${id} is ${present ? 'changed' : 'registered'}.`);
}

async function show(session: Session, id: string) {
  const found = await session.request('GET', PATH, { params: { id } });
  const { limits, metadata, createdAt } = found;
  await session.show(found, facts({ ...summaryOf(found), limits, metadata, createdAt }));
}

async function portalLink(session: Session, id: string, options: LinkOptions) {
  const { readOnly, expiresIn: expiresInSeconds, company: name, logo: logoUrl, color } = options;
  const link = await session.request('POST', `${PATH}/portal-links`, {
    params: { id },
    body: { readOnly, expiresInSeconds, branding: { name, logoUrl, color } },
  });
  await session.show(link, link.url);
}
