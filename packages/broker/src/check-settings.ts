import { isUint8Array } from 'node:util/types';
import { NamedError } from './named-error.js';
import { MECHANISMS } from './security/mechanism.js';
import type { TlsSettings } from './security/tls.js';
import type { BrokerSettings } from './settings.js';
import type { FsyncMode } from './storage/log-types.js';
import { MAX_INT } from './topics/config-definitions.js';
import { MAX_PARTITIONS } from './topics/topic-partitions.js';

/** An option of a broker does not exist, or has an invalid value. */
export class InvalidSetting extends NamedError {
  /** @param setting its path, such as `groups.maxBytes` */
  constructor(
    readonly setting: string,
    must: string,
  ) {
    super(`${setting} ${must}`);
  }
}

/** Throws InvalidSetting if the value is invalid. */
type Check = (value: unknown, setting: string) => void;
type Checks<Name extends string> = Readonly<Record<Name, Check>>;

const FSYNC_MODES: readonly FsyncMode[] = ['never', 'interval', 'always'];

/** The message does not contain the value, which may be a secret. */
const mustBe =
  (what: string, accepts: (value: unknown) => boolean): Check =>
  (value, setting) => {
    if (!accepts(value)) throw new InvalidSetting(setting, `must be ${what}`);
  };

const wholeNumber = (min: number, max = Number.MAX_SAFE_INTEGER): Check =>
  mustBe(
    `a whole number from ${min} to ${max}`,
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  );
/** Milliseconds for a timer. With more, Node's timer would fire at once. */
const delay = (min: number): Check => wholeNumber(min, MAX_INT);
const flag = mustBe('true or false', (value) => typeof value === 'boolean');
const callback = mustBe('a function', (value) => typeof value === 'function');
const isText = (value: unknown): value is string => typeof value === 'string';
const text = mustBe('a non-empty string', (value) => isText(value) && value !== '');
const pem = mustBe('PEM as a string or bytes', (value) => isText(value) || isUint8Array(value));
const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** An object with some of these settings. An undefined value counts as missing. */
function objectWith<Name extends string>(checks: Checks<Name>): Check {
  const known = new Map<string, Check>(Object.entries(checks));
  return (value, setting) => {
    mustBe('an object', isObject)(value, setting || 'the options');
    for (const [name, given] of Object.entries(value as object)) {
      const path = setting === '' ? name : `${setting}.${name}`;
      const check = known.get(name);
      if (check === undefined) throw new InvalidSetting(path, 'is not a setting');
      if (given !== undefined) check(given, path);
    }
  };
}

const topicDefaults: Check = (value, setting) => {
  mustBe('an object', isObject)(value, setting);
  for (const [name, given] of Object.entries(value as object)) {
    mustBe("a string, such as '60000'", isText)(given, `${setting}['${name}']`);
  }
};

const tls: Check = (value, setting) => {
  objectWith<keyof TlsSettings>({ cert: pem, key: pem, clientCa: pem })(value, setting);
  const { cert, key } = value as Partial<TlsSettings>;
  pem(cert, `${setting}.cert`);
  pem(key, `${setting}.key`);
};

const sasl: Check = (value, setting) => {
  objectWith({
    mechanisms: mustBe(
      `one or more of ${MECHANISMS.join(', ')}`,
      (names) =>
        Array.isArray(names) &&
        names.length > 0 &&
        names.every((name) => MECHANISMS.includes(name)),
    ),
    usersFile: text,
    moreUsersFile: text,
    users: mustBe(
      'an object with at least one user and a string for each',
      (users) =>
        isObject(users) && Object.keys(users).length > 0 && Object.values(users).every(isText),
    ),
  })(value, setting);
  const { users, usersFile } = value as { readonly users?: object; readonly usersFile?: string };
  if ((users === undefined) === (usersFile === undefined)) {
    throw new InvalidSetting(setting, 'must have either users or usersFile');
  }
};

const port = wholeNumber(0, 65_535);

const external: Check = (value, setting) => {
  const required = { host: text, port, sasl };
  const advertisedPort = wholeNumber(1, 65_535);
  const retryMs = wholeNumber(1, 2 ** 31 - 1);
  objectWith({ ...required, advertisedHost: text, advertisedPort, retryMs })(value, setting);
  for (const [name, checkGiven] of Object.entries(required))
    checkGiven((value as Readonly<Record<string, unknown>>)[name], `${setting}.${name}`);
};

const check = objectWith<
  keyof BrokerSettings | 'port' | 'host' | 'advertisedHost' | 'containerHost' | 'external'
>({
  port,
  host: text,
  advertisedHost: text,
  containerHost: text,
  external,
  dataDir: text,
  fsync: mustBe(`one of ${FSYNC_MODES.join(', ')}`, (mode) =>
    FSYNC_MODES.includes(mode as FsyncMode),
  ),
  autoCreateTopics: flag,
  defaultPartitions: wholeNumber(1, MAX_PARTITIONS),
  maxPartitions: wholeNumber(1),
  topicDefaults,
  maxFrameBytes: wholeNumber(1, MAX_INT),
  maxConnections: wholeNumber(1),
  maxAuthenticationMs: delay(1),
  idleMs: delay(1),
  cleanIntervalMs: delay(1),
  tailCacheBytes: wholeNumber(0),
  maxHeldBytes: wholeNumber(1),
  reserveBytes: wholeNumber(0),
  reserveTopicPrefixes: mustBe(
    'a list of strings',
    (list) => Array.isArray(list) && list.every(isText),
  ),
  groups: objectWith<keyof BrokerSettings['groups']>({
    initialRebalanceDelayMs: delay(0),
    minSessionTimeoutMs: delay(1),
    maxSessionTimeoutMs: delay(1),
    offsetsRetentionMs: wholeNumber(1),
    maxGroups: wholeNumber(1),
    maxMembers: wholeNumber(1),
    maxBytes: wholeNumber(1),
    maxOffsetBytes: wholeNumber(1),
  }),
  endedClient: text,
  transactions: objectWith<keyof BrokerSettings['transactions']>({
    maxTimeoutMs: delay(1),
    idExpirationMs: wholeNumber(1),
    maxIds: wholeNumber(1),
    maxBytes: wholeNumber(1),
    checkIntervalMs: delay(1),
  }),
  tls,
  sasl,
  onFailure: callback,
  onConnectionFailure: callback,
  onLimit: callback,
});

/** Checks all options, but only the types of `topicDefaults`. @throws InvalidSetting */
export function checkSettings(settings: object): void {
  check(settings, '');
}
