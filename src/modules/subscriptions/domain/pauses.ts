import { FieldInvalid } from '#lib/http/request-errors.js';

/**
 * Checks the pauses between attempts.
 * @throws FieldInvalid
 */
export function requirePauses(
  pauses: readonly number[],
  maxCount: number,
  { minimum, maximum }: { readonly minimum: number; readonly maximum: number },
  kind: 'queue' | 'webhook',
): void {
  const invalid = (rule: string) =>
    new FieldInvalid(`${kind}.retry.backoffSeconds`, `\`retry.backoffSeconds\` ${rule}.`);
  if (pauses.length > maxCount) throw invalid(`may have at most ${maxCount} pauses`);
  if (!pauses.every((pause) => Number.isInteger(pause) && pause >= minimum && pause <= maximum))
    throw invalid(`must consist of whole seconds from ${minimum} to ${maximum}`);
}
