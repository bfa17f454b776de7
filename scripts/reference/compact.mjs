/** Shortens TypeDoc's Markdown, which repeats each signature in several tables and headings. */
import { anchorOf, blocks, code } from './markdown.mjs';

const DROPPED = /^(?:Extended by|Implements|Implementation of|Indexable|Inherited from|Overrides)$/;
const UNTITLED = /^(?:Accessors|Constructors?|Methods|Properties|Type Declaration|\w+ Signature)$/;
/** Classes that Nest or the client constructs, never the reader. */
const PROVIDED = /(?:Module|Guard|Inbox|Outbox|Queue|Workers)$/;
const TYPE_LINK = /\[(`?(\w+)`?)\]\((?:\w+\.md)?#[\w-]+\)/g;
const REST_OBJECT = /(?<=chemas(?:"\])?\[")\w+/g;

const exportsIn = (markdown) => markdown.match(/(?<=^### )\w+/gm);
const labelled = (label, body) => `**${label}**${/^(?:```|\|)/.test(body) ? '\n\n' : ' '}${body}`;

/** What remains of a section below an export. */
function detail(owner, title, body) {
  if (DROPPED.test(title) || (title === 'Constructor' && PROVIDED.test(owner))) return '';
  if (UNTITLED.test(title)) return body;
  if (title.endsWith('Parameters')) return body.includes('| Description |') ? body : '';
  if (title === 'Extends') return `Extends ${body.slice(2).replaceAll('\n- ', ', ')}.`;
  if (title === 'Returns') {
    const [, ...notes] = body.split('\n\n');
    return notes.length > 0 && labelled(title, blocks(notes));
  }
  if (/^[a-z]/.test(title)) return blocks(`#### ${owner}.${title}`, body);
  return labelled(title, body);
}

/** One export. Code blocks cannot have links, so a line after them names the REST objects. */
function compactExport(text) {
  const [head, ...sections] = text.split(/^#{4,} /m);
  const [owner] = exportsIn(head);
  const objects = [...new Set(head.match(REST_OBJECT))].map(
    (name) => `[${name}](rest/objects.md#${anchorOf(name)})`,
  );
  return blocks(
    head.trim(),
    objects.length > 0 && `See ${objects.join(', ')}.`,
    sections.map((section) => {
      const [title] = section.split('\n');
      return detail(owner, title, section.slice(title.length).trim());
    }),
  );
}

/** An entry point: a list of its exports, then a heading for each export and each method. */
export function compact(markdown) {
  const [introduction, ...exports] = `\n${markdown}`
    .replaceAll(/^## .+|^\*\*\*$|<a id="[^"]*"><\/a> ?| +$/gm, '')
    .replaceAll('__namedParameters', 'options')
    .replaceAll('# `abstract` ', '# ')
    .replaceAll('\\{ \\}', '`object`')
    .replaceAll(/^### .+\n\nRe-exports .+/gm, '')
    .replaceAll(/(?<=\w)\\_(?=\w)/g, '_')
    // The rows that follow an object list its members again.
    .replaceAll(/^(\| `(\w+)\??` \| )\\\{.*\\\}(?= \|.*\n\| `\2\.)/gm, '$1`object`')
    .split(/^(?=### )/m);
  const links = exports.flatMap(exportsIn).map((name) => `[${code(name)}](#${anchorOf(name)})`);
  return blocks(introduction.trim(), links.join(', '), exports.map(compactExport));
}

/** Points links at the headings of the joined page, and removes those to anything but an export. */
export function relink(page) {
  const names = exportsIn(page);
  return page.replaceAll(TYPE_LINK, (_link, text, name) =>
    names.includes(name) ? `[${text}](#${anchorOf(name)})` : text,
  );
}
