/** `forEach` does not wait for the promises of its callback. */
export function storeAll(ids: string[], store: (id: string) => Promise<void>): void {
  ids.forEach(store);
}
