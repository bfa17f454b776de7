/** Whether a choice is a pattern, such as `order.*`. */
export const isPattern = (choice: string): boolean => choice.endsWith('*');

/** Whether a chosen type or pattern includes a type, or a narrower pattern. */
export const covers = (choice: string, type: string): boolean =>
  isPattern(choice) ? type.startsWith(choice.slice(0, -1)) : choice === type;

/** The patterns to offer for a type: `a.*` and `a.b.*` for `a.b.c`. */
export const patternsOf = (type: string): string[] =>
  [...type.matchAll(/[^./:][./:]/g)].map(({ index }) => `${type.slice(0, index + 2)}*`);
