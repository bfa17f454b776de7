/** The URL of the page `next`. A link can contain any `next`, so it never leaves the console. */
export function returnUrl(next: string | undefined, origin: string): string {
  const { pathname, href } = new URL(`/console${next ?? '/'}`, origin);
  return pathname.startsWith('/console/') ? href : `${origin}/console/`;
}
