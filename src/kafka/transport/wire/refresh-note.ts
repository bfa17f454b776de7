import type { StateContract } from '#kafka/contracts/contract.js';
import { ContractViolated, MessageNotAuthentic } from '../transport.errors.js';
import { parseValue } from './contract-schemas.js';
import { headerNames } from './headers.js';
import type { MessageSigner } from './message-signer.js';

const kinds = ['wanted', 'done', 'restored'] as const;

/**
 * A record of a state topic about the topic itself. `wanted`: a process could not read the part
 * before the offset, and needs everything again. `done`: every existing entity has a record between
 * the offset and this note. `restored`: the part before the offset comes from a backup, as do the
 * owner's rows. So both may lack deletions, and no process uses them before the next `done`.
 */
export interface RefreshNote {
  readonly kind: (typeof kinds)[number];
  readonly offset: number;
}

/** A record of a state topic before it is checked. */
export interface RawStateRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: Readonly<Record<string, string>>;
}

/** These are no uids of entities. Compaction keeps the newest note of each kind. */
const keyOf = (kind: RefreshNote['kind']): string => `refresh.${kind}`;
const kindOf = new Map<string | undefined, RefreshNote['kind']>(
  kinds.map((kind) => [keyOf(kind), kind]),
);

const signedParts = ({ name }: StateContract<unknown>, { kind, offset }: RefreshNote) =>
  ['state-refresh', name, kind, offset] as const;

/** The note as a record: key, value and headers. */
export function writeRefreshNote(
  contract: StateContract<unknown>,
  note: RefreshNote,
  signer: MessageSigner,
): { readonly key: string; readonly value: string; readonly headers: Record<string, string> } {
  return {
    key: keyOf(note.kind),
    value: JSON.stringify({ offset: note.offset }),
    headers: { [headerNames.signature]: signer.sign(signedParts(contract, note)) },
  };
}

/** Whether a record claims to be a note. All others belong to entities. */
export const isRefreshNote = (key: Buffer | null): boolean => kindOf.has(key?.toString('utf8'));

/** @throws ContractViolated, MessageNotAuthentic */
export function readRefreshNote(
  contract: StateContract<unknown>,
  { key, value, headers }: RawStateRecord,
  signer: MessageSigner,
): RefreshNote {
  const kind = kindOf.get(key?.toString('utf8'));
  const parsed = value === null ? null : parseValue(contract.name, value);
  const offset = (parsed as { readonly offset?: unknown } | null)?.offset;
  if (kind === undefined || typeof offset !== 'number') {
    throw new ContractViolated(`A refresh note of ${contract.name} has no valid content.`);
  }
  const note = { kind, offset };
  if (signer.isValid(signedParts(contract, note), headers[headerNames.signature])) return note;
  throw new MessageNotAuthentic(`A refresh note of ${contract.name} has no valid signature.`);
}
