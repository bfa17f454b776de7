import type { Browser } from 'playwright-core';

/** Starts a headless Chromium with web security on. The caller closes it. */
export function launchChromium(): Promise<Browser>;
