/**
 * Reduces a .proto file to what decoding needs, before protobufjs parses it. protobufjs uses names
 * and the paths of options as keys of plain objects, and it refuses some valid files. The outline
 * has no comments, imports, services, extensions or custom options.
 */
import { SchemaUnusable } from './decoding.errors.js';
import { LIMITS } from './limits.js';

/** A comment, a string, a word or a sign. An open comment or string ends where it can. */
const TOKENS =
  /\/\/[^\n]*|\/\*[^]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?|[\w.]+|\S/g;
const ALLOWED = /^(?:[\w.]+|[-=<>,])$/;
const PRESENCE = /\bfeatures\.field_presence = (IMPLICIT|EXPLICIT|LEGACY_REQUIRED)\b/;

const isInherited = (name: string): boolean => name.replace(/^X+/, '') in Object.prototype;

/** A name that every object has, such as `__proto__`, gets an X before it in the outline. */
const escapeNames = (text: string): string =>
  text.replaceAll(/\w+/g, (name) => (isInherited(name) ? `X${name}` : name));

/** A name, or a full name, as the file has it. */
export const unescapeNames = (text: string): string =>
  text.replaceAll(/\bX\w+/g, (name) => (isInherited(name) ? name.slice(1) : name));

/** Whether a statement says nothing about the bytes of a message. */
function isDropped([first = '', second]: readonly string[], level: number): boolean {
  // A symbol of an enum may have any name.
  if (second === '=') return false;
  if (first === 'import' || first === 'service') return level === 0;
  return ['option', 'reserved', 'extensions', 'extend'].includes(first);
}

/** A file without all that decoding does not need. */
export interface Outline {
  /** A field has the option `presence` if it sets `features.field_presence`. */
  readonly text: string;
  /** The default of the file: `IMPLICIT` if a field with its zero value counts as not set. */
  readonly presence: string;
}

/** The words of a statement, and the `;`, `{` or `}` that ends it. */
interface Statement {
  readonly words: string[];
  /** The text between square brackets. */
  readonly options: string;
  readonly end: string;
  /** The number of blocks around it. */
  readonly level: number;
}

/** A dropped statement is one statement, together with its braces. */
function* statementsOf(text: string): Generator<Statement> {
  let words: string[] = [];
  let options = '';
  let open = 0;
  let level = 0;
  for (const [token] of text.matchAll(TOKENS)) {
    if (token.startsWith('//') || token.startsWith('/*')) continue;
    if (token === '[' || (token === '{' && (open > 0 || isDropped(words, level)))) open += 1;
    else if (open > 0) {
      if (token === ']' || token === '}') open -= 1;
      else if (open === 1) options += ` ${token}`;
      if (open === 0 && token === '}') [words, options] = [[], ''];
    } else if (token === ';' || token === '{' || token === '}') {
      yield { words, options, end: token, level };
      level += token === '{' ? 1 : token === '}' ? -1 : 0;
      [words, options] = [[], ''];
    } else words.push(token);
  }
  if (words.length > 0 || level !== 0 || open > 0)
    throw new SchemaUnusable('It is no complete .proto file.');
}

const invalid = (line: string) => new SchemaUnusable(`It has an invalid statement: ${line}`);

/** A file, a message or an enum. A oneof is part of its message. */
interface Scope {
  /** Of its full name. */
  nameLength: number;
  /** The number of fields that it may still get. */
  room: number;
}

/** Makes the outlines of a schema's files, and checks the limits for all of them together. */
export class Outliner {
  private namedTypes = 0;
  private members = 0;

  /** @throws SchemaUnusable */
  outline(file: string): Outline {
    let text = '';
    let presence = 'EXPLICIT';
    const scopes: Scope[] = [{ nameLength: 0, room: LIMITS.fieldsOfMessage }];
    for (const { words, options, end, level } of statementsOf(file)) {
      const [first] = words;
      const line = words.join(' ');
      if (first === undefined && end === ';') continue;
      if (first === undefined && end === '}' && level > 0) text += end;
      else if (end === '}') throw invalid(`${line} }`);
      else if (level === 0 && (first === 'syntax' || first === 'edition')) {
        const version = /proto[23]|20\d\d/.exec(line)?.[0] ?? '';
        if (version === 'proto3') presence = 'IMPLICIT';
        text += `${first} = "${version}";`;
      } else if (!isDropped(words, level)) {
        if (!words.every((word) => ALLOWED.test(word))) throw invalid(line);
        scopes[level + 1] = this.count(words, end, scopes[level]!);
        const own = PRESENCE.exec(options)?.[1];
        text += `${escapeNames(line).replaceAll('- ', '-')}${own ? ` [presence = ${own}]` : ''} ${end}\n`;
      } else if (line === 'option allow_alias = true') text += `${line};`;
      else presence = PRESENCE.exec(line)?.[1] ?? presence;
    }
    return { text, presence };
  }

  /** @returns the scope inside the statement */
  private count(words: readonly string[], end: string, outer: Scope): Scope {
    if (words[0] === 'package') outer.nameLength += words.slice(1).join('').length;
    else if (words.includes('=')) {
      if (++this.members > LIMITS.members)
        throw new SchemaUnusable(`It has more than ${LIMITS.members} fields and symbols.`);
      if (--outer.room < 0)
        throw new SchemaUnusable(`A message has more than ${LIMITS.fieldsOfMessage} fields.`);
    }
    if (end !== '{' || words[0] === 'oneof') return outer;
    if (++this.namedTypes > LIMITS.namedTypes)
      throw new SchemaUnusable(`It has more than ${LIMITS.namedTypes} named types.`);
    const name = words.at(words.includes('=') ? -3 : -1) ?? '';
    const nameLength = outer.nameLength + 1 + name.length;
    if (nameLength > LIMITS.fullNameLength)
      throw new SchemaUnusable(`A full name has more than ${LIMITS.fullNameLength} characters.`);
    return { nameLength, room: words.at(-2) === 'enum' ? Infinity : LIMITS.fieldsOfMessage };
  }
}
