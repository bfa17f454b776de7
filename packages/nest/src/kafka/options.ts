import { MillraceError } from '@millrace/client';
import type { KafkaOptions } from '@nestjs/microservices';

/** The options of Nest's Kafka transport. */
export type NestKafkaOptions = NonNullable<KafkaOptions['options']>;

/** The options that client and server add to Nest's. */
export interface ServiceOptions {
  /** The name of your service, the same in all its instances: letters, digits, `.`, `_` and `-`. */
  readonly service: string;
  /** Millrace's MILLRACE_KAFKA_PREFIX. Default: `millrace.` */
  readonly prefix?: string;
}

/** The default of MILLRACE_KAFKA_PREFIX. */
export const DEFAULT_PREFIX = 'millrace.';

const NEST_OPTIONS = 'client consumer producer run send subscribe postfixId'.split(' ');

/** @throws MillraceError CLIENT.ARGUMENT_INVALID, unless the condition holds */
export function requireThat(condition: unknown, message: string): asserts condition {
  if (!condition) throw new MillraceError('CLIENT.ARGUMENT_INVALID', message);
}

/**
 * Rejects a misspelt option, which would silently leave its default in place.
 * @param more the names of the options that only the client or only the server has
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function checkOptions(options: ServiceOptions, more: readonly string[]): void {
  const names = ['service', 'prefix', ...more, ...NEST_OPTIONS];
  for (const name of Object.keys(options))
    requireThat(names.includes(name), `"${name}" is unknown. The options are ${names.join(', ')}.`);
  requireThat(
    /^[\w.-]{1,100}$/.test(options.service ?? ''),
    '"service" must be a name of at most 100 letters, digits, ".", "_" and "-".',
  );
}
