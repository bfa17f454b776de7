import { patternOf, SQS_ROUTES } from '#lib/http/route-table.js';

/** The process of one module. */
export interface Upstream {
  readonly module: string;
  /** `http://127.0.0.1:8081` */
  readonly url: string;
}

/** A route, with parameters as Fastify writes them: `/v1/topics/:topic`. */
export interface ModuleRoute {
  readonly method: string;
  readonly path: string;
}

const PAGES = ['/console', '/console/*', '/portal', '/portal/*'].map((path) => ({
  method: 'GET',
  path,
}));

/** The routes of each module that are no part of the REST interface. */
const BESIDE_REST: Readonly<Record<string, readonly ModuleRoute[]>> = {
  activity: PAGES,
  sqs: SQS_ROUTES.map((path) => ({ method: 'POST', path })),
};

/** The routes of a running process: those of its OpenAPI document, and the others. */
export async function routesOfProcess({ module, url }: Upstream): Promise<readonly ModuleRoute[]> {
  const response = await fetch(`${url}/openapi.json`);
  if (!response.ok) throw new Error(`/openapi.json of ${module} returned ${response.status}.`);
  const { paths } = (await response.json()) as { paths: Record<string, object> };
  const routes = Object.entries(paths).flatMap(([template, operations]) => {
    const path = template.replace('{module}', module).replaceAll(/\{(\w+)\}/g, ':$1');
    return Object.keys(operations).map((method) => ({ method: method.toUpperCase(), path }));
  });
  return [...routes, ...(BESIDE_REST[module] ?? [])];
}

/** Returns the processes that can respond to a request; at least one. */
export type Router = (method: string, url: string) => readonly Upstream[];

/** Asks the processes for their routes. They must be running. */
export async function routerFor(upstreams: readonly Upstream[]): Promise<Router> {
  const lists = await Promise.all(upstreams.map(routesOfProcess));
  const routes = upstreams.flatMap((upstream, index) =>
    lists[index]!.map(({ method, path }) => ({ upstream, method, pattern: patternOf(path) })),
  );
  return (method, url) => {
    // The owner of a path decides about a final slash. A source accepts it.
    const path = url.split('?', 1)[0]!.replace(/(?<=.)\/$/, '');
    const ofPath = routes.filter(({ pattern }) => pattern.test(path));
    // Any process can return the 404, and any process with the path can return the 405.
    if (ofPath.length === 0) return upstreams;
    const exact = ofPath.filter((route) => route.method === (method === 'HEAD' ? 'GET' : method));
    return (exact.length > 0 ? exact : ofPath).map(({ upstream }) => upstream);
  };
}
