import { errorClass } from '#lib/errors/millrace-error.js';

/** The parts of an entity tag: the entity's identity and its number of changes. */
export interface Versioned {
  readonly uid: string;
  readonly version: number;
  /** How many of those changes no response shows. They must not fail a user's `If-Match`. */
  readonly hiddenChanges?: number | undefined;
}

/**
 * `If-Match` does not match the current state, because another request changed it.
 * @remedy Read it again, and repeat the change.
 */
export class PreconditionFailed extends errorClass(
  'REQUEST.PRECONDITION_FAILED',
  'precondition-failed',
) {
  constructor(current: string | null) {
    super('If-Match does not match the current state. Read it again and repeat the change.', {
      currentETag: current,
    });
  }
}

/** The strong entity tag (RFC 9110, section 8.8.3) of an entity's state. */
export const etagOf = ({ uid, version, hiddenChanges = 0 }: Versioned): string =>
  `"${uid}-${version - hiddenChanges}"`;

const tagsOf = (header: string): readonly string[] => header.split(',').map((tag) => tag.trim());

/**
 * Rejects a write if its `If-Match` (RFC 9110, section 13.1.1) does not match the current state.
 * `*` matches any existing entity.
 * @param current undefined if the entity does not exist
 * @throws PreconditionFailed
 */
export function requireIfMatch(header: string | undefined, current: Versioned | undefined): void {
  if (header === undefined) return;
  const tag = current ? etagOf(current) : null;
  const wanted = tagsOf(header);
  const holds = tag !== null && (wanted.includes('*') || wanted.includes(tag));
  if (!holds) throw new PreconditionFailed(tag);
}
