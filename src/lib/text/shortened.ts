/** Cuts a text that has more than `length` UTF-16 code units, and marks the cut with `…`. */
export const shortened = (text: string, length: number): string =>
  // A slice alone would keep the whole text in memory.
  text.length <= length ? text : `${Buffer.from(text.slice(0, length))}…`;
