/**
 * The differences between the runtimes of JavaScript
 * (docs/design/node-client.md#publishing-and-reading).
 */

/** Whether this is workerd or Next.js's edge runtime, where work can end with its incoming request. */
export const isEdge = 'WebSocketPair' in globalThis || 'EdgeRuntime' in globalThis;

/**
 * The `process` of Node, Deno or Bun. That of an edge runtime has functions that throw, and the
 * build of Next.js warns of each direct use.
 */
export const hostProcess = (): NodeJS.Process | undefined =>
  isEdge ? undefined : globalThis.process;

interface DenoGlobals {
  readonly Deno?: { readonly permissions: { querySync?(wanted: object): { state: string } } };
}

/** `host:pid`; undefined if the runtime has no host name, or would ask for a permission. */
export function hostAndPid(): string | undefined {
  const { Deno } = globalThis as DenoGlobals;
  if (Deno && Deno.permissions.querySync?.({ name: 'sys', kind: 'hostname' }).state !== 'granted')
    return undefined;
  const host = hostProcess()?.getBuiltinModule?.('os')?.hostname();
  return host && `${host.slice(0, 180)}:${hostProcess()!.pid}`;
}

/**
 * Runs work outside the caller's asynchronous context: its trace, its cause and its transaction.
 * Browsers have no such context, and in an edge runtime a batch has only one request's events.
 */
export const outsideContext: <Result>(work: () => Result) => Result =
  hostProcess()?.getBuiltinModule?.('node:async_hooks').AsyncLocalStorage.snapshot() ??
  ((work) => work());

/** The size of a text in UTF-8. */
export const byteLength = (text: string): number =>
  globalThis.Buffer?.byteLength(text) ?? new Blob([text]).size;
