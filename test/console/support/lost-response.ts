import type { Page } from 'playwright-core';

/** What Chromium logs for a lost response. */
export const LOST = /net::ERR_CONNECTION_RESET/;

/** Lets the next POST to this path reach Millrace, and resets the connection instead of answering. */
export async function loseResponse(page: Page, path: string): Promise<void> {
  let isLost = false;
  await page.route(
    ({ pathname, searchParams }) => pathname === path && !searchParams.has('dryRun'),
    async (route) => {
      if (isLost || route.request().method() !== 'POST') return route.continue();
      isLost = true;
      await route.fetch();
      await route.abort('connectionreset');
    },
  );
}
