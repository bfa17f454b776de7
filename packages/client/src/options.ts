import { argumentInvalid, requireThat } from './errors.js';

/**
 * Rejects a misspelt option, which would silently leave its default in place.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function known<Options extends object>(
  options: Options,
  ...names: (keyof Options & string)[]
): Options {
  const invalid = (why: string) => argumentInvalid(`${why} The options are ${names.join(', ')}.`);
  if (!options || typeof options !== 'object') throw invalid('Pass the options as an object.');
  for (const name of Object.keys(options))
    if (!(names as string[]).includes(name)) throw invalid(`"${name}" is unknown.`);
  return options;
}

/**
 * Rejects arguments after the last one, which are mostly options that the function does not have.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function noMore(surplus: readonly unknown[], advice?: string): void {
  if (surplus.every((each) => each === undefined)) return;
  const problem = 'The call has too many arguments.';
  throw argumentInvalid(advice ? `${problem} ${advice}` : problem);
}

/** @throws MillraceError CLIENT.ARGUMENT_INVALID, unless the option is an integer from 0 to `max` */
export const requireCount = (name: string, value: number, max: number): void =>
  requireThat(
    Number.isInteger(value) && value >= 0 && value <= max,
    `Set ${name} to an integer from 0 to ${max}.`,
  );
