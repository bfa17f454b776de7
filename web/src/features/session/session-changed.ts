const tabs = new BroadcastChannel('millrace-session');
// All tabs share the cookie, so none may continue with the data and rights of the previous key.
tabs.addEventListener('message', () => location.reload());

/** Call this after signing in or out. A new document has no key and no old data in its memory. */
export function sessionChanged(nextUrl: string): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has one origin
  tabs.postMessage('changed');
  location.replace(nextUrl);
}
