import { resolve } from 'node:path';
import { defineNamespace } from './define-namespace.js';

/** Where files may go. */
export interface DestinationSettings {
  /** The absolute path below which `file:` destinations lie; undefined: they are refused. */
  readonly dir?: string;
  /** Private networks in which S3 stores may be, as CIDR blocks. */
  readonly allowCidrs: readonly string[];
}

/** The namespace `files`: the `MILLRACE_FILES_…` variables. */
export const filesConfig = defineNamespace<DestinationSettings>('files', (variables) => {
  const dir = variables.optional('MILLRACE_FILES_DIR');
  return {
    dir: dir && resolve(dir),
    allowCidrs: variables.cidrs('MILLRACE_FILES_ALLOW_CIDRS'),
  };
});
