/**
 * The embedded broker's second listener, for Kafka clients in other containers
 * (docs/design/start.md).
 */
import { readFile } from 'node:fs/promises';
import type { ExternalListener } from '#lib/config/kafka.config.js';
import { SettingInvalid } from '#lib/config/start-refused.js';
import { messageOf } from '#lib/errors/message-of.js';
import { listenBriefly } from './free-port.js';
import { portFault } from './listening.js';

const addressOf = ({ host, port }: ExternalListener): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** The broker would find this fault too, but it cannot name the variable. @throws SettingInvalid */
export async function checkUsersFile(usersFile: string): Promise<void> {
  await readFile(usersFile).catch((error: unknown) => {
    throw new SettingInvalid('MILLRACE_KAFKA_USERS_FILE', `cannot be read: ${messageOf(error)}`);
  });
}

/** Like `checkUsersFile`, for the address. @throws SettingInvalid */
export async function checkListener(listener: ExternalListener): Promise<void> {
  await listenBriefly(listener.port, listener.host).catch((error: unknown) => {
    const fault =
      portFault(error) ?? `is no address that Millrace can listen on: ${messageOf(error)}`;
    throw new SettingInvalid('MILLRACE_KAFKA_LISTEN', `${addressOf(listener)} ${fault}`);
  });
}

/**
 * The listener on the broker's command line. A fault refuses Millrace's start. It must not block a
 * restart of the broker, which all deliveries wait for.
 */
export const listenerArguments = (
  listener: ExternalListener,
  isRestart: boolean,
): readonly string[] => [
  `--external=${addressOf(listener)}`,
  `--external-advertised=${listener.advertised}`,
  `--external-users=${listener.usersFile}`,
  ...(isRestart ? ['--external-retry'] : []),
];

/** What the log says at each start. */
export const listenerWarning = (listener: ExternalListener): string =>
  `The embedded broker also listens on ${addressOf(listener)}, as ${listener.advertised}, without encryption. Each user in ${listener.usersFile} is as mighty as the admin key: it can read, write and delete the events of all tenants, and Millrace's own topics.`;
