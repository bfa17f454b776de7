import { useSyncExternalStore } from 'react';

type Theme = 'light' | 'dark';

const STORED = 'millrace.theme';
const systemIsDark = matchMedia('(prefers-color-scheme: dark)');
const listeners = new Set<() => void>();
const { dataset } = document.documentElement;
const systemTheme = (): Theme => (systemIsDark.matches ? 'dark' : 'light');

function chosenTheme(): string | null {
  try {
    return localStorage.getItem(STORED);
  } catch {
    // A browser may deny storage, above all in a frame. Then nobody has chosen a theme.
    return null;
  }
}

function apply(): void {
  dataset['theme'] = chosenTheme() ?? systemTheme();
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Applies the chosen theme, or else the system's, from now on. */
export function followTheme(): void {
  systemIsDark.addEventListener('change', apply);
  apply();
}

/** Chooses a theme. After a choice of the system's theme, the console follows the system again. */
export function setTheme(theme: Theme): void {
  if (theme === systemTheme()) localStorage.removeItem(STORED);
  else localStorage.setItem(STORED, theme);
  apply();
}

/** The theme in use. A canvas must read its colours again when it changes. */
export const useTheme = (): Theme =>
  useSyncExternalStore(subscribe, () => dataset['theme'] as Theme);
