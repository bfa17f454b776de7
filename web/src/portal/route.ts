/**
 * The view is in the address's fragment: `#/endpoints/ID?status=failed`. So a new link, `#code=…`,
 * reaches a running page without a reload, and the customer stays where they were.
 */
import { parseSearch, stringifySearch } from '../lib/search-params';
import { createStore, useStore } from './store';

type Params = Record<string, string | undefined>;

/** A view of the portal. */
export interface Route {
  readonly path: string;
  readonly params: Params;
}

const route = createStore<Route>({ path: '/', params: {} });

/** The address of a view, for a link. */
export const hrefOf = (path: string, params: Params = {}): string =>
  `#${path}${stringifySearch(params)}`;

/** The address of this view with other parameters. */
export const hrefWith = (changes: Params): string =>
  hrefOf(route.get().path, { ...route.get().params, ...changes });

function show(href: string): void {
  const [, path, search = ''] = /^#?([^?]*)(.*)$/.exec(href)!;
  route.set({ path: path || '/', params: parseSearch(search) });
}

/** Shows another view. `replace` adds no step to the history, which a frame shares with its host. */
export function navigate(href: string, { replace = false } = {}): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', href);
  show(href);
}

/** Changes parameters of this view. */
export const setParams = (changes: Params): void => navigate(hrefWith(changes), { replace: true });

/** The present view. */
export const useRoute = (): Route => useStore(route);

/**
 * Follows the address from now on. It takes a link's code out of the address and the history.
 * @returns whether the page was opened with a link
 */
export function followAddress(onLink: (code: string, theme?: string) => unknown): boolean {
  function read(): boolean {
    const { code, theme } = parseSearch(location.hash.slice(1));
    if (location.hash.startsWith('#/') || code === undefined) {
      show(location.hash);
      return false;
    }
    navigate(hrefWith({}), { replace: true });
    onLink(code, theme);
    return true;
  }
  addEventListener('hashchange', read);
  return read();
}
