/**
 * Checks the pauses between attempts: the backoff of a queue, or the schedule of a webhook.
 * @param Invalid the error to throw; it gets the rule that the list breaks
 */
export function requirePauses(
  pauses: readonly number[],
  maxCount: number,
  { minimum, maximum }: { readonly minimum: number; readonly maximum: number },
  Invalid: new (rule: string) => Error,
): void {
  if (pauses.length > maxCount) throw new Invalid(`may have at most ${maxCount} pauses`);
  if (!pauses.every((pause) => Number.isInteger(pause) && pause >= minimum && pause <= maximum))
    throw new Invalid(`must consist of whole seconds from ${minimum} to ${maximum}`);
}
