import { isIP } from 'node:net';
import { SettingInvalid } from './start-refused.js';

/** The environment, as `process.env` gives it. */
export type Environment = Readonly<Record<string, string | undefined>>;

function isCidr(block: string): boolean {
  const [address = '', bits = '', ...rest] = block.split('/');
  const family = isIP(address);
  return (
    family !== 0 &&
    rest.length === 0 &&
    /^\d{1,3}$/.test(bits) &&
    Number(bits) <= (family === 4 ? 32 : 128)
  );
}

/** A value that the environment or the platform must give. @throws SettingInvalid */
export function required<T>(name: string, value: T | undefined): T {
  if (value === undefined) throw new SettingInvalid(name, 'is not set');
  return value;
}

/**
 * Reads typed values from environment variables. An empty value counts as not set. Error messages
 * contain the variable's name, and the value if it cannot be a secret.
 */
export class Variables {
  constructor(private readonly env: Environment) {}

  /** The trimmed value; undefined if it is empty or not set. */
  optional(name: string): string | undefined {
    const value = this.env[name]?.trim();
    return value === '' ? undefined : value;
  }

  /** The value, or `fallback` if it is not set. */
  text(name: string, fallback: string): string {
    return this.optional(name) ?? fallback;
  }

  /** A TCP port from 0 to 65535; 0 selects a free one. */
  port(name: string, fallback: number): number {
    const value = this.optional(name);
    if (value === undefined) return fallback;
    const port = /^\d{1,5}$/.test(value) ? Number(value) : Number.NaN;
    if (port <= 65_535) return port;
    throw new SettingInvalid(name, `must be a port from 0 to 65535, not "${value}"`);
  }

  /** A whole number of at least `minimum`; undefined if it is not set. */
  integer(name: string, minimum: number): number | undefined {
    const value = this.optional(name);
    if (value === undefined) return undefined;
    if (/^\d{1,15}$/.test(value) && Number(value) >= minimum) return Number(value);
    throw new SettingInvalid(name, `must be a whole number of at least ${minimum}, not "${value}"`);
  }

  /** `true` or `false` (also 1 and 0). */
  flag(name: string, fallback = false): boolean {
    const value = this.optional(name)?.toLowerCase();
    if (value === undefined) return fallback;
    if (value === 'false' || value === '0') return false;
    if (value === 'true' || value === '1') return true;
    throw new SettingInvalid(name, `must be true or false, not "${value}"`);
  }

  /** One of `allowed`, ignoring case. */
  oneOf<T extends string>(name: string, allowed: readonly T[]): T | undefined {
    const value = this.optional(name)?.toLowerCase();
    if (value === undefined) return undefined;
    const found = allowed.find((candidate) => candidate === value);
    if (found !== undefined) return found;
    throw new SettingInvalid(name, `must be one of ${allowed.join(', ')}, not "${value}"`);
  }

  /** Comma-separated values, trimmed and without empty items; undefined if it is not set. */
  list(name: string): readonly string[] | undefined {
    const value = this.optional(name);
    if (value === undefined) return undefined;
    const items = value
      .split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '');
    if (items.length > 0) return items;
    throw new SettingInvalid(name, `must be a comma-separated list, not "${value}"`);
  }

  /**
   * Comma-separated values that all pass a test; none if it is not set.
   * @param what completes "must be"
   */
  listOf(name: string, isValid: (item: string) => boolean, what: string): readonly string[] {
    const items = this.list(name) ?? [];
    const wrong = items.find((item) => !isValid(item));
    if (wrong === undefined) return items;
    throw new SettingInvalid(name, `must be ${what}, not "${wrong}"`);
  }

  /** Comma-separated CIDR blocks; none if it is not set. */
  cidrs(name: string): readonly string[] {
    return this.listOf(name, isCidr, 'CIDR blocks like 10.0.0.0/8');
  }
}

/** Whether `millrace dev` has started this process. */
export const isDevMode = (env: Environment): boolean => new Variables(env).flag('MILLRACE_DEV');
