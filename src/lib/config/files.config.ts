import { registerAs } from '@nestjs/config';
import { resolve } from 'node:path';
import { Variables, type Environment } from './variables.js';

/** Where files may go. */
export interface DestinationSettings {
  /** The absolute path below which `file:` destinations lie; undefined: they are refused. */
  readonly dir?: string;
  /** Private networks in which S3 stores may be, as CIDR blocks. */
  readonly allowCidrs: readonly string[];
}

/** The namespace `files`: the `MILLRACE_FILES_…` variables. */
export const filesConfig = registerAs(
  'files',
  (
    env: Environment = process.env,
    overrides: Partial<DestinationSettings> = {},
  ): DestinationSettings => {
    const variables = new Variables(env);
    const dir = variables.optional('MILLRACE_FILES_DIR');
    return {
      dir: dir && resolve(dir),
      allowCidrs: variables.cidrs('MILLRACE_FILES_ALLOW_CIDRS'),
      ...overrides,
    };
  },
);
