import type { Environment } from '#lib/config/variables.js';

/** A script that ends with the command `millrace`, and does not put it in the background. */
const WAITS_FOR_MILLRACE = /(?:^|&& *)['"]?millrace['"]?(?: [^&]*)?$/;
const POLL_MS = 250;

/**
 * Calls `listener` when the shell ends that `npx millrace serve`, or such a script of npm, has put
 * between npm and this process. npm passes SIGTERM only to that shell, which does not pass it on
 * (docs/design/start.md). After any other start it does nothing, because a parent may leave on
 * purpose.
 */
export function onEndOfNpmShell(env: Environment, listener: () => void): void {
  if (!WAITS_FOR_MILLRACE.test(env['npm_lifecycle_script'] ?? '')) return;
  const shell = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === shell) return;
    clearInterval(timer);
    listener();
  }, POLL_MS).unref();
}
