import type { EntityManager } from 'typeorm';

/**
 * Work that a store runs at the end of its transaction, if it has changed something. If the work
 * fails, the change is undone.
 */
export type InTransaction = (manager: EntityManager) => Promise<void>;
