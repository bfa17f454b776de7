/** A server for tests, from npm alone. */
interface TestServer {
  stop(): Promise<void>;
}
export function startTestPostgres(options?: {
  readonly folder?: string;
  readonly settings?: readonly string[];
}): Promise<TestServer & { readonly url: string }>;
export function startTestKafka(options?: {
  readonly folder?: string;
}): Promise<TestServer & { readonly address: string }>;
