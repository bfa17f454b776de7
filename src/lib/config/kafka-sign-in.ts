/** The variables `KAFKA_SSL…`, `KAFKA_SASL_…`, `KAFKA_OAUTH_…` and `KAFKA_AWS_REGION`. */
import { resolve } from 'node:path';

import type { ClientCredentials } from '#lib/oauth2/client-credentials.js';
import { declared } from './declared-variables.js';
import { SettingInvalid } from './start-refused.js';
import type { Variables } from './variables.js';

/** Absolute paths of files in PEM. */
export interface TlsFileSettings {
  /** Undefined: the authorities that Node trusts. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly keyPassword?: string;
}

/** The variable behind each of the TlsFileSettings. */
export const tlsVariables = {
  ca: 'KAFKA_SSL_CA_FILE',
  cert: 'KAFKA_SSL_CERT_FILE',
  key: 'KAFKA_SSL_KEY_FILE',
  keyPassword: 'KAFKA_SSL_KEY_PASSWORD',
} as const;

/** A SASL mechanism with its credentials. */
export type SaslSettings =
  | {
      readonly mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512';
      readonly username: string;
      readonly password: string;
    }
  | {
      readonly mechanism: 'oauthbearer';
      readonly client: ClientCredentials;
      /** SASL extensions (KIP-342), each as `name=value`. */
      readonly extensions: readonly string[];
    }
  | { readonly mechanism: 'aws-msk-iam'; readonly region: string };

/** How Millrace and Kafka prove their identities to each other. */
export interface SignInSettings {
  readonly ssl: boolean;
  readonly tlsFiles?: TlsFileSettings;
  readonly sasl?: SaslSettings;
}

const MECHANISM = 'KAFKA_SASL_MECHANISM';
const TOKEN_URL = 'KAFKA_OAUTH_TOKEN_URL';
const EXTENSIONS = 'KAFKA_OAUTH_EXTENSIONS';
const ALLOW_PLAINTEXT = 'KAFKA_OAUTH_ALLOW_PLAINTEXT';
const REGION = 'KAFKA_AWS_REGION';

/** The variables that only some mechanisms use. */
const FAMILIES = [
  {
    mechanisms: ['plain', 'scram-sha-256', 'scram-sha-512'],
    names: ['KAFKA_SASL_USERNAME', 'KAFKA_SASL_PASSWORD'],
  },
  {
    mechanisms: ['oauthbearer'],
    names: [
      TOKEN_URL,
      'KAFKA_OAUTH_CLIENT_ID',
      'KAFKA_OAUTH_CLIENT_SECRET',
      'KAFKA_OAUTH_CLIENT_AUTHENTICATION',
      'KAFKA_OAUTH_SCOPE',
      'KAFKA_OAUTH_AUDIENCE',
      EXTENSIONS,
      ALLOW_PLAINTEXT,
    ],
  },
  { mechanisms: ['aws-msk-iam'], names: [REGION] },
] as const;

/** Matches `host` and `host:port`. */
const THIS_MACHINE = /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?$/i;
const MSK_BROKER = /\.kafka(?:-serverless)?\.([a-z\d-]+)\.amazonaws\.com(?:\.cn)?:\d+$/;

function needed(variables: Variables, name: string, by: string): string {
  const value = variables.optional(name);
  if (value === undefined) throw new SettingInvalid(name, `is missing. ${by} needs it`);
  return value;
}

function loadTlsFiles(variables: Variables, ssl: boolean): TlsFileSettings | undefined {
  const given = Object.values(tlsVariables).find((name) => variables.optional(name));
  if (given === undefined) return undefined;
  if (!ssl) throw new SettingInvalid(given, 'needs KAFKA_SSL=true');
  const [ca, cert, key] = [tlsVariables.ca, tlsVariables.cert, tlsVariables.key].map((name) => {
    const path = variables.optional(name);
    // An error about the file would quote the key.
    if (path?.includes('-----'))
      throw new SettingInvalid(name, 'must be the path of a file, not its content');
    return path && resolve(path);
  });
  const keyPassword = variables.optional(tlsVariables.keyPassword);
  if (cert ?? key ?? keyPassword) {
    needed(variables, tlsVariables.cert, 'A client certificate');
    needed(variables, tlsVariables.key, 'A client certificate');
  }
  return { ca, cert, key, keyPassword };
}

/** Its errors do not quote the value, which can contain a password. */
function loadTokenUrl(variables: Variables): string {
  const value = needed(variables, TOKEN_URL, `${MECHANISM}=oauthbearer`);
  const url = URL.canParse(value) ? new URL(value) : undefined;
  if (!url || !/^https?:$/.test(url.protocol) || url.username + url.password !== '')
    throw new SettingInvalid(TOKEN_URL, 'must be an https URL without a user name and a password');
  if (
    url.protocol === 'http:' &&
    !THIS_MACHINE.test(url.host) &&
    !variables.flag(ALLOW_PLAINTEXT)
  ) {
    const fix = `Use https, or set ${ALLOW_PLAINTEXT}=true`;
    throw new SettingInvalid(TOKEN_URL, `would send the secret unencrypted to ${url.host}. ${fix}`);
  }
  return url.href;
}

function loadExtensions(variables: Variables): readonly string[] {
  // A value can have commas, like Confluent's list of identity pools.
  const pairs = variables.optional(EXTENSIONS)?.split(/\s*,\s*(?=[^,=]*=)/) ?? [];
  // RFC 7628, section 3.1.
  if (pairs.every((pair) => /^(?!auth=)[A-Za-z]+=[\x20-\x7e]+$/.test(pair))) return pairs;
  throw new SettingInvalid(
    EXTENSIONS,
    'must be like logicalCluster=lkc-123,identityPoolId=pool-456. A name has only letters, and is not "auth"',
  );
}

function loadClient(variables: Variables): ClientCredentials {
  const audience = variables.optional('KAFKA_OAUTH_AUDIENCE');
  return {
    tokenUrl: loadTokenUrl(variables),
    clientId: needed(variables, 'KAFKA_OAUTH_CLIENT_ID', `${MECHANISM}=oauthbearer`),
    clientSecret: needed(variables, 'KAFKA_OAUTH_CLIENT_SECRET', `${MECHANISM}=oauthbearer`),
    authentication:
      variables.oneOf('KAFKA_OAUTH_CLIENT_AUTHENTICATION', ['basic', 'body']) ??
      declared.KAFKA_OAUTH_CLIENT_AUTHENTICATION.default,
    scope: variables.optional('KAFKA_OAUTH_SCOPE') ?? null,
    parameters: audience === undefined ? {} : { audience },
  };
}

function loadRegion(variables: Variables, [broker = '']: readonly string[]): string {
  const region = variables.optional(REGION) ?? MSK_BROKER.exec(broker)?.[1];
  if (region !== undefined && /^[a-z]+(?:-[a-z]+)+-\d+$/.test(region)) return region;
  throw new SettingInvalid(REGION, "must be the cluster's region, such as eu-central-1");
}

function loadSasl(variables: Variables, brokers: readonly string[]): SaslSettings | undefined {
  const mechanism = variables.oneOf(
    MECHANISM,
    FAMILIES.flatMap(({ mechanisms }) => mechanisms),
  );
  for (const { mechanisms, names } of FAMILIES) {
    const given = names.find((name) => variables.optional(name));
    if (given === undefined || mechanisms.some((one) => one === mechanism)) continue;
    const fitting = mechanisms.join(' or ');
    throw mechanism === undefined
      ? new SettingInvalid(MECHANISM, `is missing. For ${given}, set it to ${fitting}`)
      : new SettingInvalid(given, `has no effect with ${MECHANISM}=${mechanism}. Remove it`);
  }
  if (mechanism === undefined) return undefined;
  if (mechanism === 'aws-msk-iam') return { mechanism, region: loadRegion(variables, brokers) };
  if (mechanism === 'oauthbearer')
    return { mechanism, client: loadClient(variables), extensions: loadExtensions(variables) };
  return {
    mechanism,
    username: needed(variables, 'KAFKA_SASL_USERNAME', `${MECHANISM}=${mechanism}`),
    password: needed(variables, 'KAFKA_SASL_PASSWORD', `${MECHANISM}=${mechanism}`),
  };
}

/**
 * Reads the settings, but not the files that they name.
 * @param brokers each as `host:port`; undefined: the embedded broker
 * @throws SettingInvalid
 */
export function loadSignIn(variables: Variables, brokers?: readonly string[]): SignInSettings {
  const ssl = variables.flag('KAFKA_SSL');
  const tlsFiles = loadTlsFiles(variables, ssl);
  const sasl = loadSasl(variables, brokers ?? []);
  if (brokers === undefined && (ssl || sasl !== undefined))
    throw new SettingInvalid(
      ssl ? 'KAFKA_SSL' : MECHANISM,
      'needs KAFKA_BROKERS, which is not set',
    );
  const remote = brokers?.find((broker) => !THIS_MACHINE.test(broker));
  const sendsToken = sasl !== undefined && !('password' in sasl);
  if (sendsToken && !ssl && remote !== undefined && !variables.flag(ALLOW_PLAINTEXT)) {
    const otherwise = 'client' in sasl ? `. To allow that, set ${ALLOW_PLAINTEXT}=true` : '';
    const danger = `the token would go unencrypted to ${remote}`;
    throw new SettingInvalid('KAFKA_SSL', `must be true, or ${danger}${otherwise}`);
  }
  return { ssl, tlsFiles, sasl };
}
