import type { Method, RequestOptions, ResponseOf } from '@millrace/client';
import { hrefOf, navigate } from './route';
import { hasStatus, request, RequestFailed, type PortalPath } from './request';
import { createStore, useStore } from './store';

/** The token for an hour, with the tenant and the company's looks. */
export type Session = ResponseOf<'POST', '/v1/portal/sessions'>;

interface Opened {
  /** The link's code, which is used up. */
  readonly code: string;
  readonly session: Session;
  readonly theme?: string;
}

/** How far the customer has got in. `session` and `theme` of an ended one keep the page's looks. */
export type Access = { readonly theme?: string; readonly session?: Session } & (
  | { readonly state: 'opening' | 'no-link' | 'link-refused' | 'ended' }
  | { readonly state: 'unreachable'; readonly retry: () => unknown }
  | ({ readonly state: 'open' } & Opened)
);

const STORED = 'portal.session';

/** The access of this page. */
export const access = createStore<Access>({ state: 'opening' });

/** A host answers with a new link. If that fails too, asking again would never end. */
let mayAskHost = true;

/** The tenant whose ids and searches may be in the address. A refused link does not clear them. */
let shownTenant: string | undefined;

/** A browser may deny storage to a frame. Then the session lasts until the page is loaded again. */
function withStorage<Result>(action: (storage: Storage) => Result): Result | undefined {
  try {
    return action(sessionStorage);
  } catch {
    return undefined;
  }
}

const stored = (): Opened | null | undefined =>
  withStorage((storage) => JSON.parse(storage.getItem(STORED) ?? 'null') as Opened | null);

function close(state: 'no-link' | 'link-refused' | 'ended'): void {
  const { session, theme } = access.get();
  access.set({ state, session, theme });
  // The message has no data, so any host may read it.
  if (mayAskHost && parent !== window) parent.postMessage({ type: 'portal.expired' }, '*');
  mayAskHost = false;
}

/** Continues after a reload. */
export function restoreSession(): void {
  const opened = stored();
  if (opened) access.set({ state: 'open', ...opened });
  else close('no-link');
}

/** Exchanges a link's code for a session. It ends the previous one, which may be another tenant's. */
export async function openLink(code: string, theme?: string): Promise<void> {
  const before = access.get();
  const known = before.state === 'open' ? before : stored();
  shownTenant = known?.session.tenant.id ?? before.session?.tenant.id ?? shownTenant;
  if (known?.code === code) return access.set({ ...known, state: 'open', theme });
  withStorage((storage) => storage.removeItem(STORED));
  const opening: Access = { state: 'opening', theme };
  access.set(opening);
  const answer = await request('POST', '/v1/portal/sessions', { body: { code } }).catch(
    (error: RequestFailed) => error,
  );
  // A newer link has come meanwhile.
  if (access.get() !== opening) return;
  if (answer instanceof RequestFailed) {
    if (!answer.transient) return close('link-refused');
    return access.set({ state: 'unreachable', theme, retry: () => openLink(code, theme) });
  }
  if (shownTenant !== undefined && shownTenant !== answer.tenant.id)
    navigate(hrefOf('/'), { replace: true });
  const opened: Opened = { code, session: answer, theme };
  withStorage((storage) => storage.setItem(STORED, JSON.stringify(opened)));
  access.set({ state: 'open', ...opened });
}

/** The session, for the pages inside it. */
export const useSession = (): Session => useStore(access).session!;

/**
 * Makes one request with the session's token. The server decides when the session ends, because
 * the browser's clock may be wrong.
 * @throws RequestFailed
 */
export async function api<M extends Method, P extends PortalPath<M>>(
  method: M,
  path: P,
  options: RequestOptions<M, P> = {},
): Promise<ResponseOf<M, P>> {
  const used = access.get();
  if (used.state !== 'open') throw new RequestFailed('Your session has ended.', 401);
  const headers = { ...options.headers, authorization: `Bearer ${used.session.token}` };
  try {
    const answer = await request<M, P>(method, path, { ...options, headers });
    mayAskHost = true;
    return answer;
  } catch (error) {
    if (hasStatus(error, 401) && access.get().session === used.session) {
      withStorage((storage) => storage.removeItem(STORED));
      close('ended');
    }
    throw error;
  }
}
