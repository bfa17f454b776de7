import type { Definitions } from '../../../cli/src/apply/definitions.js';
import { entriesOf, type Session } from '../../../cli/src/session.js';
import type { StartOptions } from '../options.js';
import type { Content } from './content.js';

/** Nothing listens here. */
export const NO_RECEIVER = 'http://127.0.0.1:1/no-receiver';
const LOCAL_URL = /^https?:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?([/?]|$)/;

const change = <None>(url: string, none: None) => ({
  url,
  headers: none,
  oauth2: none,
  clientCertificate: none,
});

/**
 * The definitions are often those of production, whose endpoints and buckets must get no event of a
 * test. A test that opens networks in `env` keeps its destinations.
 */
export function keepLocal({ subscriptions }: Definitions, env: StartOptions['env'] = {}): void {
  for (const { webhook, batch } of Object.values(subscriptions ?? {})) {
    if (webhook?.url && !LOCAL_URL.test(webhook.url) && !env['MILLRACE_WEBHOOK_ALLOW_CIDRS'])
      Object.assign(webhook, change(NO_RECEIVER, undefined));
    if (batch?.files?.url?.startsWith('s3://') && !env['MILLRACE_FILES_ALLOW_CIDRS'])
      Object.assign(batch.files, { url: batch.files.url.replace('s3://', 'file:'), s3: undefined });
  }
}

const subscriptionsOf = ({ request }: Session) =>
  entriesOf((query) => request('GET', '/v1/subscriptions', { query }));

/** Gives a webhook and its definition another URL, without the credentials of the former. */
export async function redirect(content: Content, id: string, url: string): Promise<void> {
  const session = content.session();
  if (!(await subscriptionsOf(session)).some((each) => each.id === id && each.webhook))
    throw new Error(`There is no webhook "${id}". Add it to the definitions.`);
  const params = { id };
  await session.request('PATCH', '/v1/subscriptions/{id}', {
    params,
    body: { webhook: change(url, null) },
  });
  Object.assign(content.definitions.subscriptions?.[id]?.webhook ?? {}, change(url, undefined));
  // The module that sends answers this only when it knows of the change.
  await session.request('GET', '/v1/subscriptions/{id}/stats', { params });
}

/** The present secrets of the webhooks whose URL begins with this one. */
export async function secretsFor(session: Session, url: string): Promise<string[]> {
  const own = (await subscriptionsOf(session)).filter(({ webhook }) =>
    webhook?.url.startsWith(url),
  );
  const answers = await Promise.all(
    own.map(({ id }) =>
      session.request('GET', '/v1/subscriptions/{id}/secret', { params: { id } }),
    ),
  );
  return answers.flatMap(({ secrets }) => secrets.map(({ secret }) => secret));
}
