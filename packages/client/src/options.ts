import { requireThat } from './errors.js';

/**
 * Rejects a misspelt option, which would silently leave its default in place.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function known<Options extends object>(
  options: Options,
  ...names: (keyof Options & string)[]
): Options {
  const help = `The options are ${names.join(', ')}.`;
  requireThat(options && typeof options === 'object', `Pass the options as an object. ${help}`);
  for (const name of Object.keys(options))
    requireThat((names as string[]).includes(name), `"${name}" is unknown. ${help}`);
  return options;
}
