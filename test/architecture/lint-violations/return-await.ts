/** Unlocks before the store has finished. */
export async function storeLocked(store: () => Promise<void>, unlock: () => void): Promise<void> {
  try {
    return store();
  } finally {
    unlock();
  }
}
