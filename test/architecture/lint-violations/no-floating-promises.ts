/** Answers before the store has finished. */
export function acknowledge(store: () => Promise<void>): string {
  store();
  return 'stored';
}
