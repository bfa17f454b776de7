/** Visits of the console, timed by the browser's clock. */

const PATIENCE_MS = 20_000;
const ROWS = 'tbody tr';

/**
 * Runs in the page. Resolves after the first frame that shows `selector` and no placeholder.
 * @returns milliseconds since the last click or input, or else since the navigation began
 */
async function untilShown([selector, patienceMs]) {
  const { document, requestAnimationFrame } = globalThis;
  const end = performance.now() + patienceMs;
  while (!document.querySelector(selector) || document.querySelector('.loading')) {
    if (performance.now() > end) throw new Error(`No ${selector} in: ${document.body.textContent}`);
    await new Promise((resolve) => requestAnimationFrame(resolve));
  }
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - (globalThis.actedAt ?? 0);
}

function noteActions() {
  for (const type of ['click', 'input'])
    globalThis.addEventListener(type, ({ timeStamp }) => (globalThis.actedAt = timeStamp), true);
}

const shown = (page, selector) => page.evaluate(untilShown, [selector, PATIENCE_MS]);

/** Opens a page with a session and an empty cache. A failed request fails the visit. */
async function visit(browser, { origin, authorization }, path, measure) {
  const context = await browser.newContext({ baseURL: origin, locale: 'en-GB' });
  try {
    const failed = [];
    context.on('response', (response) => response.status() >= 400 && failed.push(response.url()));
    await context.request.post('/v1/session', {
      headers: { authorization, origin },
      failOnStatusCode: true,
    });
    await context.addInitScript(noteActions);
    const page = await context.newPage();
    await page.goto(`/console${path}`, { waitUntil: 'commit' });
    const result = await measure(page);
    if (failed.length > 0) throw new Error(`Requests have failed: ${failed.join(', ')}`);
    return result;
  } finally {
    await context.close();
  }
}

/** Milliseconds until the start page has all its panels and its plots. */
export const startPage = (browser, platform) =>
  visit(browser, platform, '/', (page) => shown(page, 'main canvas'));

/** Milliseconds until the list shows its rows, if it is the first page. */
export const coldList = (browser, platform) =>
  visit(browser, platform, '/subscriptions', (page) => shown(page, ROWS));

/** Milliseconds until any page has its heading and no placeholder. */
export const coldPage = (browser, platform, path) =>
  visit(browser, platform, path, (page) => shown(page, 'main h1'));

/** Milliseconds from the first click on the list's link to its rows, and from typing `id` to its row. */
export const listAndSearch = (browser, platform, id) =>
  visit(browser, platform, '/', async (page) => {
    await shown(page, 'main canvas');
    await page.locator('nav a[href="/console/subscriptions"]').dispatchEvent('click');
    const list = await shown(page, `table[aria-label=Subscriptions] ${ROWS}`);
    await page.locator('main input[type=search]').first().fill(id);
    return { list, search: await shown(page, `${ROWS}:only-child a[href$="/${id}"]`) };
  });
