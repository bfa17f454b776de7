import { messageOf } from '#lib/errors/message-of.js';
import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import type { Variables } from './variables.js';

const ROLE_NAMES = ['viewer', 'support', 'developer', 'admin'] as const;

/** Gives a role to the people whose claim has a value. */
export interface RoleRule {
  /** A name, or a path such as `realm_access.roles`. */
  readonly claim: string;
  readonly value: string;
  readonly role: (typeof ROLE_NAMES)[number];
  /** null: all. */
  readonly topics: readonly string[] | null;
}

/** How people sign in with OpenID Connect. */
export interface OidcSettings {
  /** As given: a slash at its end is part of it. */
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** The console's page that starts a sign-in, and to which the provider returns. */
  readonly redirectUri: string;
  /** Separated by spaces. Undefined: those that the rules need. */
  readonly scopes: string | undefined;
  /** The first match counts. */
  readonly rules: readonly RoleRule[];
}

/** The settings of sign-in. */
export interface SignInSettings {
  /** Undefined: only keys sign in. */
  readonly oidc: OidcSettings | undefined;
}

const ISSUER = 'MILLRACE_OIDC_ISSUER';
const CLIENT_ID = 'MILLRACE_OIDC_CLIENT_ID';
const CLIENT_SECRET = 'MILLRACE_OIDC_CLIENT_SECRET';
const ROLES = 'MILLRACE_OIDC_ROLES';
const SCOPES = 'MILLRACE_OIDC_SCOPES';
const CONSOLE_URL = 'MILLRACE_CONSOLE_URL';

/** Every variable of this namespace. */
const signInVariables = [ISSUER, CLIENT_ID, CLIENT_SECRET, ROLES, SCOPES, CONSOLE_URL];

const SAFE_ISSUER = /^(?:https:\/\/|http:\/\/(?:localhost|127(?:\.\d+){3}|\[::1\])(?:[:/]|$))/;
const EXAMPLE = '[{"claim":"groups","value":"staff","role":"viewer"}]';

function issuerOf(text: string): string {
  if (!URL.canParse(text) || !SAFE_ISSUER.test(text) || /[?#@]/.test(text))
    throw new SettingInvalid(
      ISSUER,
      'must be a URL like https://id.example/realms/staff. Only a loopback address may use http',
    );
  if (text.includes('/.well-known/'))
    throw new SettingInvalid(ISSUER, 'must be the issuer itself, without /.well-known/…');
  return text;
}

function redirectUriOf(text: string): string {
  if (/^https?:\/\/[^/?#@]+(?:\/console)?\/?$/.test(text) && URL.canParse(text))
    return new URL('/console/sign-in', text).href;
  throw new SettingInvalid(CONSOLE_URL, 'must be an address like https://millrace.example');
}

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

const areTopics = (value: unknown): value is string[] =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((name) => isText(name) && /^[\w.-]{1,249}$/.test(name));

function ruleOf(given: unknown, index: number): RoleRule {
  const fault = (what: string) => new SettingInvalid(ROLES, `${what} in rule ${index + 1}`);
  const { claim, value, role, topics = null, ...rest } = (given ?? {}) as Record<string, unknown>;
  if (!isText(claim) || !isText(value)) throw fault('needs the texts "claim" and "value"');
  // A misspelt `topics` would open all topics.
  const [stray] = Object.keys(rest);
  if (stray !== undefined) throw fault(`has the unknown field "${stray}"`);
  const known = ROLE_NAMES.find((name) => name === role);
  if (known === undefined) throw fault(`needs one of ${ROLE_NAMES.join(', ')} as "role"`);
  if (topics !== null && !areTopics(topics)) throw fault('needs a list of whole names as "topics"');
  return { claim, value, role: known, topics };
}

function rulesOf(text: string): readonly RoleRule[] {
  let rules: unknown;
  try {
    rules = JSON.parse(text);
  } catch (error) {
    throw new SettingInvalid(ROLES, `must be JSON like ${EXAMPLE} (${messageOf(error)})`);
  }
  if (Array.isArray(rules) && rules.length > 0) return rules.map(ruleOf);
  throw new SettingInvalid(ROLES, `must be a list of rules like ${EXAMPLE}`);
}

function oidcOf(variables: Variables): OidcSettings | undefined {
  const given = signInVariables.find((name) => variables.optional(name) !== undefined);
  if (given === undefined) return undefined;
  const needed = (name: string): string => {
    const value = variables.optional(name);
    if (value === undefined) throw new SettingInvalid(name, `must be set together with ${given}`);
    return value;
  };
  const scopes = variables.optional(SCOPES)?.match(/[^\s,]+/g);
  return {
    issuer: issuerOf(needed(ISSUER)),
    clientId: needed(CLIENT_ID),
    clientSecret: needed(CLIENT_SECRET),
    redirectUri: redirectUriOf(needed(CONSOLE_URL)),
    scopes: scopes ? [...new Set(['openid', ...scopes])].join(' ') : undefined,
    rules: rulesOf(needed(ROLES)),
  };
}

/** The namespace `signIn`. See docs/operations/single-sign-on.md. */
export const signInConfig = defineNamespace<SignInSettings>('signIn', (variables) => ({
  oidc: oidcOf(variables),
}));
