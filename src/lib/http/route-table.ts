import { MethodNotAllowed } from './request-errors.js';

const QUEUE_URL = '/:account([0-9]+)/:queue';

/** The routes of the SQS front, all for POST. AWS's SDK for Ruby posts to a queue's URL. */
export const SQS_ROUTES: readonly string[] = ['/', QUEUE_URL, `${QUEUE_URL}/`];

/** Converts a route's URL (`:name`, `:name(pattern)`, `*`) to a pattern for request paths. */
export function patternOf(url: string): RegExp {
  const source = url
    .split('/')
    .map((part) => {
      if (part === '*') return '.*';
      if (part.startsWith(':')) return /\(.+\)$/.exec(part)?.[0] ?? '[^/]+';
      return RegExp.escape(part);
    })
    .join('/');
  return new RegExp(`^${source}/?$`);
}

/** The methods of each path. Distinguishes unsupported methods (405) from unknown paths (404). */
export class RouteTable {
  private readonly routes = new Map<string, { pattern: RegExp; methods: Set<string> }>();

  add(methods: string | readonly string[], url: string): void {
    const route = this.routes.getOrInsertComputed(url, () => ({
      pattern: patternOf(url),
      methods: new Set(),
    }));
    for (const method of [methods].flat()) route.methods.add(method);
  }

  /** The error for a path that has only other methods; undefined if no route has the path. */
  mismatch(path: string): MethodNotAllowed | undefined {
    const allowed = new Set<string>();
    for (const { pattern, methods } of this.routes.values()) {
      if (pattern.test(path)) for (const method of methods) allowed.add(method);
    }
    return allowed.size > 0 ? new MethodNotAllowed([...allowed].sort()) : undefined;
  }
}
