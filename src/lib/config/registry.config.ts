import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { messageOf } from '#lib/errors/message-of.js';
import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import type { Variables } from './variables.js';

/** How Millrace reaches a schema registry. */
export interface RegistryConnectionSettings {
  /** Without credentials, and without a slash at its end. */
  readonly url: string;
  /** The value of the header `Authorization`. It is a secret. */
  readonly authorization?: string | undefined;
  /** The trusted authorities in PEM. Default: Node's. */
  readonly ca?: string | undefined;
}

/** The settings of decoding. */
export interface RegistrySettings {
  /** Undefined: there is no registry. */
  readonly connection: RegistryConnectionSettings | undefined;
}

const URL_NAME = 'SCHEMA_REGISTRY_URL';
const USERNAME = 'SCHEMA_REGISTRY_USERNAME';
const PASSWORD = 'SCHEMA_REGISTRY_PASSWORD';
const TOKEN = 'SCHEMA_REGISTRY_TOKEN';
const CA_FILE = 'SCHEMA_REGISTRY_CA_FILE';

/** Every variable of this namespace. */
export const registryVariables = [URL_NAME, USERNAME, PASSWORD, TOKEN, CA_FILE];

/** No error shows the URL, because it may contain a password. */
function urlOf(text: string): URL {
  if (/,\s*https?:/.test(text))
    throw new SettingInvalid(URL_NAME, 'takes one URL. Put several servers behind one address');
  const url = URL.canParse(text) ? new URL(text) : undefined;
  // An `@` in the path is the end of a password that has a slash.
  if (url && /^https?:$/.test(url.protocol) && !/[?#]/.test(text) && !url.pathname.includes('@'))
    return url;
  throw new SettingInvalid(
    URL_NAME,
    `must be a URL like https://registry:8081. Put a password with special characters into ${PASSWORD}`,
  );
}

function credentialsIn({ username, password }: URL): string | undefined {
  if (username === '' && password === '') return undefined;
  try {
    return decodeURIComponent(`${username}:${password}`);
  } catch {
    throw new SettingInvalid(URL_NAME, 'has credentials that are not percent-encoded');
  }
}

function authorizationOf(variables: Variables, url: URL): string | undefined {
  const [username, password, token] = [USERNAME, PASSWORD, TOKEN].map((name) =>
    variables.optional(name),
  );
  if ((username === undefined) !== (password === undefined))
    throw new SettingInvalid(USERNAME, `and ${PASSWORD} must be set together`);
  const inUrl = credentialsIn(url);
  if ([inUrl, username, token].filter((given) => given !== undefined).length > 1)
    throw new SettingInvalid(
      URL_NAME,
      `takes only one of: credentials in the URL, ${USERNAME} and ${TOKEN}`,
    );
  if (token !== undefined) {
    if (/^[!-~]+$/.test(token)) return `Bearer ${token}`;
    throw new SettingInvalid(TOKEN, 'must be the token alone, without "Bearer" and spaces');
  }
  const basic = username === undefined ? inUrl : `${username}:${password}`;
  return basic && `Basic ${Buffer.from(basic).toString('base64')}`;
}

function caOf(path: string | undefined, url: URL): string | undefined {
  if (path === undefined) return undefined;
  if (url.protocol !== 'https:') throw new SettingInvalid(CA_FILE, `needs https in ${URL_NAME}`);
  try {
    const pem = readFileSync(path, 'utf8');
    // TLS would ignore a file without a certificate.
    void new X509Certificate(pem);
    return pem;
  } catch (error) {
    throw new SettingInvalid(CA_FILE, `must name a certificate in PEM (${messageOf(error)})`);
  }
}

function connectionOf(variables: Variables): RegistryConnectionSettings | undefined {
  const text = variables.optional(URL_NAME);
  if (text === undefined) {
    const stray = [USERNAME, PASSWORD, TOKEN, CA_FILE].find((name) => variables.optional(name));
    if (stray !== undefined) throw new SettingInvalid(stray, `needs ${URL_NAME}`);
    return undefined;
  }
  const url = urlOf(text);
  return {
    url: url.origin + url.pathname.replace(/\/+$/, ''),
    authorization: authorizationOf(variables, url),
    ca: caOf(variables.optional(CA_FILE), url),
  };
}

/** The namespace `registry`: the `SCHEMA_REGISTRY_…` variables. See docs/kafka/schema-registry.md. */
export const registryConfig = defineNamespace<RegistrySettings>('registry', (variables) => ({
  connection: connectionOf(variables),
}));
