import { stringify } from '../json.js';
import type { paths } from '../openapi.generated.js';
import type { Call, Connection } from './connection.js';
import { isShuttingDown } from './request-errors.js';

/** The HTTP methods of the API. */
export type Method = 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';

/** The paths that support a method. */
export type PathOf<M extends Method> = {
  [P in keyof paths]: paths[P] extends Record<Lowercase<M>, object> ? P : never;
}[keyof paths];

/** With `Key & keyof T`, TypeScript would pair every path with every path, and give up. */
type At<T, Key> = Key extends keyof NonNullable<T> ? NonNullable<T>[Key] : never;
type Operation<M extends Method, P> = At<At<paths, P>, Lowercase<M>>;
type Body<T> = T extends { content: infer Content }
  ? 'application/json' extends keyof Content
    ? Content['application/json']
    : Content[keyof Content]
  : undefined;
type Params<P> = P extends `${string}{${infer Name}}${infer Rest}` ? Name | Params<Rest> : never;

/** Options that every route accepts. @inline */
export interface CommonOptions extends Pick<Call, 'headers' | 'signal'> {
  /** Whether to repeat the request after transient errors. Default: for GET, PUT and DELETE. */
  readonly retry?: boolean;
  /** The time limit of one attempt. Default: 30 s more than the request's `waitSeconds`. */
  readonly timeoutMs?: number;
}

/** The options of a route. */
export type RequestOptions<M extends Method, P> = CommonOptions & {
  readonly params?: Readonly<Record<Params<P>, string | number>>;
  readonly query?: At<At<Operation<M, P>, 'parameters'>, 'query'>;
  readonly body?: Body<At<Operation<M, P>, 'requestBody'>>;
};

/** The body of a route's successful response. */
export type ResponseOf<M extends Method, P> = Body<
  At<At<Operation<M, P>, 'responses'>, 200 | 201 | 202 | 204>
>;

const waitSecondsOf = (input: unknown): number =>
  Number((input as { waitSeconds?: unknown } | undefined)?.waitSeconds) || 0;

/** See `Millrace.request`. */
export async function request<M extends Method, P extends PathOf<M>>(
  connection: Connection,
  method: M,
  path: P,
  options: RequestOptions<M, P>,
): Promise<ResponseOf<M, P>> {
  const { body, query, retry = method !== 'POST' && method !== 'PATCH' } = options;
  const { timeoutMs = (30 + waitSecondsOf(body) + waitSecondsOf(query)) * 1000 } = options;
  const call = { ...options, method, path, timeoutMs, body: stringify(body) } as Call;
  if (options.retry === false) return connection.attempt(call);
  return connection.retrying(call, retry ? undefined : isShuttingDown);
}
