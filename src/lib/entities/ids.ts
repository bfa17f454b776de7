import { randomUUIDv7 } from 'node:crypto';

/** The format of ids that users choose; safe in URLs and file names. */
export const ENTITY_ID = /^[a-z0-9][a-z0-9._-]{0,63}$/;

/** Generates a uid: UUID version 7 (RFC 9562), so that consecutive rows are adjacent in an index. */
export const newUid = (): string => randomUUIDv7();
