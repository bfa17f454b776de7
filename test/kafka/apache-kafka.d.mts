/** What TypeScript tests use of apache-kafka.mjs. */
export function startApacheKafka(): Promise<{
  readonly address: string;
  readonly directory: string;
  restart(meanwhile: () => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}>;

export const version: string;
export const saslUser: { readonly name: string; readonly password: string };
