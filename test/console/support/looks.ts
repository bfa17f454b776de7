import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Frame, Locator, Page } from 'playwright-core';

/** The window that pages open in. */
export const DESKTOP = { width: 1366, height: 768 };
const PHONE = { width: 375, height: 740 };

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
const TWO_FRAMES =
  'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))';
const OVERFLOW = 'document.documentElement.scrollWidth - innerWidth';
const CUT_TABLES = `[...document.querySelectorAll('.table')]
  .filter((box) => box.scrollWidth > box.clientWidth + 1)
  .map((box) => \`"\${box.firstChild.ariaLabel}" is \${box.scrollWidth - box.clientWidth} px too wide\`)`;

/** Each view with the rules of axe that it can break after the first view has passed. */
const VIEWS = [
  { view: 'light', theme: 'light', size: DESKTOP, rules: undefined },
  { view: 'dark', theme: 'dark', size: DESKTOP, rules: ['color-contrast', 'link-in-text-block'] },
  {
    view: 'phone',
    theme: 'light',
    size: PHONE,
    rules: ['scrollable-region-focusable', 'button-name'],
  },
] as const;

/** Saves a picture of the page if MILLRACE_TEST_SCREENSHOTS names a folder. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  const folder = process.env['MILLRACE_TEST_SCREENSHOTS'];
  if (!folder) return;
  const path = join(folder, `${name.replaceAll(/\W+/g, '-').slice(0, 120)}.png`);
  const fullPage = (await page.getByRole('dialog').count()) === 0;
  await page.screenshot({ path, fullPage, caret: 'initial' });
}

function violations(frame: Frame, runOnly?: readonly string[]): Promise<string[]> {
  const options = JSON.stringify({ runOnly, preload: false, resultTypes: ['violations'] });
  // Hundreds of coloured tokens and rows repeat the first ones, and would take seconds.
  const context = "{ exclude: ['pre > :nth-child(n+20)', 'tbody > :nth-child(n+12)'] }";
  return frame.evaluate(`axe.run(${context}, ${options}).then(({ violations }) =>
    violations.map(({ id, nodes: [node] }) => [id, node.html, node.failureSummary].join(' ')))`);
}

/**
 * Checks the page in both themes and on a phone: axe finds nothing, and nothing overflows sideways.
 * @param name of the screenshots
 * @param frame the part to check, if the page only embeds it
 */
export async function expectGoodLooks(
  page: Page,
  name: string,
  frame = page.mainFrame(),
): Promise<void> {
  if (!(await frame.evaluate("'axe' in window"))) await frame.evaluate(await readFile(AXE, 'utf8'));
  const faults: string[] = [];
  for (const { view, theme, size, rules } of VIEWS) {
    await page.emulateMedia({ colorScheme: theme });
    await page.setViewportSize(size);
    await frame.locator(`html[data-theme=${theme}]`).waitFor();
    await frame.waitForFunction(`innerWidth <= ${size.width} && innerWidth > ${size.width / 2}`);
    await frame.evaluate(TWO_FRAMES);
    await saveScreenshot(page, `${name}-${view}`);
    faults.push(...(await violations(frame, rules)).map((fault) => `${view}: ${fault}`));
    const overflow = await frame.evaluate<number>(OVERFLOW);
    if (overflow > 0) faults.push(`${view}: the page is ${overflow} px too wide`);
    if (view === 'light') faults.push(...(await frame.evaluate<string[]>(CUT_TABLES)));
  }
  await page.setViewportSize(DESKTOP);
  if (faults.length > 0) throw new Error(`${name}:\n${faults.join('\n')}`);
}

/** Waits until a text is visible. */
export const expectText = (within: Page | Frame | Locator, text: string | RegExp): Promise<void> =>
  within.getByText(text).filter({ visible: true }).first().waitFor();
