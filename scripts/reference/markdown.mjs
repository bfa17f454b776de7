/** The pieces of Markdown that the generators share. */

/** Joins paragraphs, and leaves out the missing ones. */
export const blocks = (...parts) => parts.flat().filter(Boolean).join('\n\n');

/** Inline code. */
export const code = (text) => `\`${text}\``;

/** A block of code. */
export const fenced = (language, text) => `\`\`\`${language}\n${text}\n\`\`\``;

/** Keeps `<name>` and `*` in a plain text from being read as markup. */
export const prose = (text = '') =>
  text.replaceAll(/`[^`]*`|[<*]/g, (found) => (found.length > 1 ? found : `\\${found}`));

/** The anchor that GitHub gives to a heading. */
export const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

const cell = (text) => text.replaceAll('|', '\\|').replaceAll('\n', ' ');

/** A table, or nothing if it has no rows. It has no padding, so a changed row is one line of diff. */
export function table(head, rows) {
  if (rows.length === 0) return '';
  const lines = [head, head.map(() => '---'), ...rows];
  return lines.map((cells) => `| ${cells.map(cell).join(' | ')} |`).join('\n');
}
