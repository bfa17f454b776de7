import { describeEnvFile, type EnvFile } from '#lib/config/env-file.js';
import type { RequestedSettings } from '#lib/config/settings.js';

/** The content of the greeting. */
export interface GreetingInfo {
  readonly url: string;
  readonly requested: RequestedSettings;
  readonly envFile?: EnvFile;
  readonly brokers: readonly string[];
  /** Set only at the start that created the key. */
  readonly newAdminKey?: string;
  readonly startedInMs: number;
  /** Whether the installation has no topic yet. */
  readonly isEmpty?: boolean;
}

const NEXT_STEPS = `There are no topics yet. Paste the lines above into a second terminal, or open the console.
To develop on this machine, stop this and run "millrace dev" ("npm run dev" in a clone).
It creates topics for you, lets webhooks reach localhost, and shows each event.
`;

/** Quotes a text for a POSIX shell. */
const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

const keyFile = ({ storage }: RequestedSettings): string => `${storage.dataDir}/admin.key`;

/** A shell expression that reads the key without showing it. */
function keyExpression(requested: RequestedSettings): string {
  return requested.keys.adminKey === undefined
    ? `$(cat ${quoted(keyFile(requested))})`
    : '$MILLRACE_ADMIN_KEY';
}

/** The shell does not know a key that is in `.env`. This line gives it the key, and shows none. */
function keyLines(envFile?: EnvFile): readonly string[] {
  if (!envFile?.names.includes('MILLRACE_ADMIN_KEY')) return [];
  const find = `grep -o '^[^#]*MILLRACE_ADMIN_KEY[^#]*' ${quoted(envFile.path)}`;
  return [`MILLRACE_ADMIN_KEY=$(${find} | grep -o 'mr_[A-Za-z0-9_-]*' | tail -n 1)`];
}

function curlLines(url: string, requested: RequestedSettings): readonly string[] {
  const key = `-H "Authorization: Bearer ${keyExpression(requested)}"`;
  const json = `-H 'Content-Type: application/json'`;
  const subscription = `{"topic":"orders","kind":"stream","start":"earliest"}`;
  return [
    `curl -X PUT ${url}/v1/topics/orders ${key} ${json} -d '{}'`,
    `curl '${url}/v1/topics/orders/events?type=order.created&key=42' ${key} ${json} -d '{"total":12.5}'`,
    `curl -X PUT ${url}/v1/subscriptions/orders-stream ${key} ${json} -d '${subscription}' --next -N ${url}/v1/streams/orders-stream/events ${key}`,
  ];
}

/** A process that lacks one of the modules would answer these requests with 404. */
function tryItLines({ url, requested, envFile }: GreetingInfo): readonly string[] {
  const needed = ['catalog', 'ingest', 'subscriptions', 'streams'] as const;
  if (!needed.every((name) => requested.modules.includes(name))) return [];
  return [
    'Try it: create a topic, publish an event, read the stream (Ctrl-C ends it):',
    '',
    ...[...keyLines(envFile), ...curlLines(url, requested)].map((line) => `  ${line}\n`),
  ];
}

function adminKeyLine({ requested, newAdminKey }: GreetingInfo): string {
  if (newAdminKey !== undefined) {
    return `${newAdminKey}  (not shown again; stored in ${keyFile(requested)})`;
  }
  return requested.keys.adminKey === undefined
    ? `in ${keyFile(requested)}`
    : 'in MILLRACE_ADMIN_KEY';
}

function kafkaNote({ kafka }: RequestedSettings): string {
  if (kafka.brokers !== undefined) return '';
  return kafka.isOpen ? ' (embedded)' : ' (embedded; "millrace kafka-login" prints its login)';
}

/** The text that a start prints: URL, admin key, and lines to paste into a shell. */
export function greeting(info: GreetingInfo): string {
  const { url, requested, envFile, brokers, startedInMs } = info;
  const lines = [
    `Millrace listens on ${url}  (ready in ${(startedInMs / 1_000).toFixed(1)} s)`,
    '',
    ...(requested.modules.includes('activity') ? [`  Console    ${url}/console`] : []),
    ...(envFile === undefined ? [] : [`  Settings   ${describeEnvFile(envFile)}`]),
    `  Modules    ${requested.modules.join(', ')}`,
    `  Kafka      ${brokers.join(', ')}${kafkaNote(requested)}`,
    `  Postgres   ${requested.database.url === undefined ? 'embedded' : 'DATABASE_URL'}`,
    `  Data       ${requested.storage.dataDir}`,
    `  Admin key  ${adminKeyLine(info)}`,
    '',
    ...tryItLines(info),
    ...(info.isEmpty ? [NEXT_STEPS] : []),
  ];
  return `\n${lines.join('\n')}\n`;
}
