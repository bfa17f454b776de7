import type { Frame, Locator, Page } from 'playwright-core';

type Within = Page | Frame | Locator;

/** Lists and menus open outside the part of the page that has their button. */
const pageOf = (within: Within): Page | Frame => ('goto' in within ? within : within.page());

async function pick(page: Page | Frame, role: 'option' | 'menuitem', name: string): Promise<void> {
  const item = page.getByRole(role, { name, exact: true });
  await item.click();
  await item.waitFor({ state: 'detached' });
}

/** Chooses the option with this text in the `SelectField` with this label. */
export async function choose(within: Within, label: string, option: string): Promise<void> {
  const page = pageOf(within);
  const has = page.locator('> span').and(page.getByText(label, { exact: true }));
  await within.locator('.field').filter({ has }).locator('.select').click();
  await pick(page, 'option', option);
}

/** Chooses an action in a `Menu`. */
export async function chooseAction(
  within: Within,
  action: string,
  menu = 'More actions',
): Promise<void> {
  await within.getByRole('button', { name: menu, exact: true }).click();
  await pick(pageOf(within), 'menuitem', action);
}

/** Types a time such as `2026-03-01T14:05`, or its beginning, into a `DateTimeField`, and leaves it. */
export async function fillTime(within: Within, label: string, time: string): Promise<void> {
  const field = within.getByRole('group', { name: label, exact: true });
  const digits = time.split(/\D/);
  const parts = field.getByRole('spinbutton');
  for (const [index, part] of digits.entries()) await parts.nth(index).pressSequentially(part);
  await field.locator(':focus').blur();
}
