import type { Readable, Writable } from 'node:stream';
import type { DataCommands } from './server.js';

/** The surroundings of a command. */
export interface Host {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: Writable & { readonly isTTY?: boolean };
  readonly stderr: Writable & { readonly isTTY?: boolean };
  readonly env: NodeJS.ProcessEnv;
  /** Sends requests to Millrace. */
  readonly fetch: (url: string, init: RequestInit) => Promise<Response>;
  /** Ctrl-C. */
  readonly signal: AbortSignal;
  /** Starts the server in this process, with these variables added to the environment. */
  readonly serve: (variables: Readonly<Record<string, string>>) => Promise<void>;
  /** Loads the server's code for backups, moves and the check of a Kafka. */
  readonly backups: () => Promise<DataCommands>;
}
