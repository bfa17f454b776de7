import { bodyOf } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import {
  verdictOf,
  rotationStages,
  signaturesEndOf,
  type Rotation,
} from '../domain/key-rotation.js';

/** Body of POST /v1/encryption/reencrypt. */
export class ReencryptBody extends bodyOf({
  now: s.optional(
    s.boolean({
      default: false,
      description:
        'Retires the old key without waiting for `signaturesEndAt`. Its receipts, read tokens and sessions end when it is removed.',
    }),
  ),
}) {}

/** The installation's encryption keys. It shows their fingerprints, never a key. */
export const encryptionSchema = s.named('EncryptionView', {
  stage: s.choice(rotationStages, 'The old key may go at `retired`.'),
  message: s.string('What to do next, for people.'),
  key: s.string('The key that the responding process writes with.'),
  formerKeys: s.array(s.string(), 'Other keys that every process still needs.'),
  signaturesEndAt: s.nullable(
    s.time('When the receipts, read tokens and sessions of the former keys have expired.'),
  ),
  processes: s.array(
    s.object({
      host: s.string(),
      pid: s.integer(),
      modules: s.array(s.string()),
      keys: s.array(s.string(), 'It writes with the first, and accepts all.'),
    }),
  ),
  modules: s.array(
    s.object({
      module: s.string(),
      remaining: s.nullable(s.integer('Items that need a former key. null: it does not run.')),
      unreadable: s.nullable(s.integer('Items of an abandoned key. They stay as they are.')),
    }),
    'Empty unless there are former keys, and no process writes with one.',
  ),
});
export type EncryptionView = s.Infer<typeof encryptionSchema>;

/** Shows a rotation with its verdict. */
export const encryptionView = (rotation: Rotation): EncryptionView => ({
  ...verdictOf(rotation),
  key: rotation.key,
  formerKeys: rotation.former,
  signaturesEndAt: signaturesEndOf(rotation)?.toISOString() ?? null,
  processes: rotation.processes.map(({ host, pid, modules, keys }) => ({
    host,
    pid,
    modules,
    keys,
  })),
  modules: rotation.modules,
});
