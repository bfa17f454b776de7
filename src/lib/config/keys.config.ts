import { registerAs } from '@nestjs/config';
import { apiKeyPattern, parseEncryptionKeys, type EncryptionKeys } from './key-format.js';
import { SettingInvalid } from './start-refused.js';
import { required, Variables, type Environment } from './variables.js';

/** The keys of the installation. */
export interface KeySettings extends EncryptionKeys {
  /** `mr_…`; has all rights. */
  readonly adminKey: string;
  /** The fingerprints of lost encryption keys, separated by commas, which `encryptionKey` may replace. */
  readonly abandonedEncryptionKey?: string;
  /** The installation's present salt for tokens, from the platform. A restore changes it. */
  readonly tokenSalt?: () => string;
}

function loadAdminKey(variables: Variables): string | undefined {
  const value = variables.optional('MILLRACE_ADMIN_KEY');
  if (value === undefined || apiKeyPattern.test(value)) return value;
  throw new SettingInvalid(
    'MILLRACE_ADMIN_KEY',
    'must be "mr_" followed by at least 20 letters, digits, "-" or "_"',
  );
}

function loadEncryptionKeys(variables: Variables): EncryptionKeys | undefined {
  const value = variables.optional('MILLRACE_ENCRYPTION_KEY');
  if (value === undefined) return undefined;
  const keys = parseEncryptionKeys(value);
  if (keys !== undefined) return keys;
  throw new SettingInvalid(
    'MILLRACE_ENCRYPTION_KEY',
    'must be 32 bytes, as 64 hexadecimal digits or in base64, or several different such keys separated by commas',
  );
}

/** The keys that the environment names. The platform takes the others from the data directory. */
export function requestedKeys(env: Environment): Partial<KeySettings> {
  const variables = new Variables(env);
  return {
    adminKey: loadAdminKey(variables),
    ...loadEncryptionKeys(variables),
    abandonedEncryptionKey: variables.optional('MILLRACE_ABANDON_ENCRYPTION_KEY'),
  };
}

/** The namespace `keys`. @throws SettingInvalid if neither argument has a key */
export const keysConfig = registerAs(
  'keys',
  (env: Environment = process.env, overrides: Partial<KeySettings> = {}): KeySettings => {
    const keys = { ...requestedKeys(env), ...overrides };
    return {
      ...keys,
      adminKey: required('MILLRACE_ADMIN_KEY', keys.adminKey),
      encryptionKey: required('MILLRACE_ENCRYPTION_KEY', keys.encryptionKey),
    };
  },
);
