import { requireThat } from '../errors.js';
import { known, noMore } from '../options.js';
import type { Connection } from './connection.js';
import {
  request,
  type CommonOptions,
  type Method,
  type PathOf,
  type RequestOptions,
  type ResponseOf,
} from './request.js';

type Ids<P> = P extends `${string}{${infer Name}}${infer Rest}`
  ? [...(Name extends 'topic' ? [topic: string] : [id: string]), ...Ids<Rest>]
  : [];
type Query<T> = [T] extends [undefined] ? unknown : NonNullable<T>;
/** The last argument of a route's method. */
export type Options<M extends Method, P> = CommonOptions & Query<RequestOptions<M, P>['query']>;
type BodyOf<M extends Method, P> = NonNullable<RequestOptions<M, P>['body']>;

/** A route as a method. It takes the ids of the path, then options, which include the query. */
export type Route<M extends Method, P> = (
  ...args: [...Ids<P>, options?: Options<M, P>]
) => Promise<ResponseOf<M, P>>;

/** Like `Route`, with the body before the options. */
export type RouteWithBody<M extends Method, P> = (
  ...args: object extends BodyOf<M, P>
    ? [...Ids<P>, body?: BodyOf<M, P>, options?: Options<M, P>]
    : [...Ids<P>, body: BodyOf<M, P>, options?: Options<M, P>]
) => Promise<ResponseOf<M, P>>;

/** Like `Route`, but it yields each entry of a list, and fetches pages when the loop needs them. */
export type ListRoute<P> = (
  ...args: [...Ids<P>, options?: Omit<Options<'GET', P>, 'limit' | 'cursor'>]
) => AsyncGenerator<ResponseOf<'GET', P> extends { data: (infer Entry)[] } ? Entry : never, void>;

/** Marks a route without a query. Millrace would ignore a stray option there, such as `dryRun`. */
export const NO_QUERY = true;

/** Makes the compiler ask for `NO_QUERY` at each such route. */
type Mark<M extends Method, P> = [RequestOptions<M, P>['query']] extends [undefined]
  ? [typeof NO_QUERY]
  : [];

/** Makes methods from routes. They retry, except for a POST with a body, which may act twice. */
export function routesOf(connection: Connection) {
  const bind =
    (hasBody: boolean) =>
    (method: Method, path: string, ...[noQuery]: unknown[]) =>
    async (...args: unknown[]) => {
      const params: Record<string, unknown> = {};
      for (const [, name] of path.matchAll(/\{(\w+)/g)) {
        requireThat(typeof args[0] === 'string', `Pass the ${name} as a string.`);
        params[name!] = args.shift();
      }
      const body = hasBody ? (args.shift() ?? {}) : undefined;
      const options: CommonOptions = args.shift() ?? {};
      noMore(args);
      requireThat(typeof options === 'object', 'Pass the options as an object.');
      if (noQuery) known(options, 'signal', 'headers', 'timeoutMs', 'retry');
      const {
        signal,
        headers,
        timeoutMs,
        retry = hasBody && method === 'POST' ? undefined : true,
        ...query
      } = options;
      const all: object = { params, body, query, signal, headers, timeoutMs, retry };
      return request(connection, method, path as never, all) as never;
    };
  const route: <M extends Method, P extends PathOf<M>>(
    method: M,
    path: P,
    ...mark: Mark<M, P>
  ) => Route<M, P> = bind(false);
  const withBody: <M extends Method, P extends PathOf<M>>(
    method: M,
    path: P,
    ...mark: Mark<M, P>
  ) => RouteWithBody<M, P> = bind(true);
  const list = <P extends PathOf<'GET'>>(path: P): ListRoute<P> =>
    async function* (...args: unknown[]) {
      const ids = args.splice(0, path.split('{').length - 1);
      for (let options = args[0] as object; ;) {
        const page: { data: never[]; nextCursor: string | null } = await bind(false)('GET', path)(
          ...ids,
          options,
          ...args.slice(1),
        );
        yield* page.data;
        if (!page.nextCursor) return;
        options = { ...options, cursor: page.nextCursor };
      }
    };
  return { route, withBody, list };
}
