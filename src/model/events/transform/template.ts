/** JSON templates. Placeholders stand only inside strings, so no value can break the JSON. */
import { OPEN_BRACKET, QUOTE } from '#lib/json/json-bytes.js';
import { spaceEnd, valueEnd } from '#lib/json/json-check.js';
import { membersOf } from '#lib/json/json-members.js';
import { JsonWriter } from '#lib/json/json-writer.js';
import { attributeOf, isKnownAttribute, type CloudEvent } from '../cloud-event.js';
import type { DataPath } from '../filter/filter-node.js';
import { isDocument, isNull } from './cut-json.js';
import { notationFaultOf, parsePath, type Selector } from './transform-path.js';
import { TransformInvalid, type TransformFailure } from './transform.errors.js';

const NULL = Buffer.from('null');

const MAX_PLACEHOLDERS = 100;
const MAX_BODY_BYTES = 1024 * 1024;
const WHERE = 'transform.body';

const PLACEHOLDER = /\{\{([^{}]*)\}\}/;
/** Half a placeholder, or the notation of another template language. */
const STRAY_BRACES = /\{\{|\{\s*data[./][^{}]*\}/;
const JSON_STRING = /("(?:[^"\\]|\\.)*":?)/;

interface Placeholder extends Selector {
  /** The text between the braces. */
  readonly name: string;
  /** A bare name, such as an attribute's, or a path into the data. */
  readonly source: string | DataPath;
  /** Whether it shares its string with something else. */
  readonly isInText: boolean;
}

/** JSON text, or the place of a value. */
type Part = string | Placeholder;

const invalid = (message: string) => new TransformInvalid(message, { path: WHERE });

function sourceOf(text: string): Placeholder['source'] {
  if (text === 'data') return [];
  if (/^data[./]/.test(text)) return parsePath(text.replace(/^data\.?/, ''), WHERE);
  if (/^[a-z\d]+$/.test(text)) return text;
  throw invalid(`{{${text}}} is neither an attribute like {{type}}, nor a path like {{data.id}}.`);
}

/** @param json a string with its quotes, and with the colon if it is a name */
function partsOfString(json: string): Part[] {
  if (!PLACEHOLDER.test(json)) return [json];
  if (json.endsWith(':')) throw invalid("A placeholder cannot stand in a member's name.");
  const pieces = (JSON.parse(json) as string).split(PLACEHOLDER);
  const isInText = pieces.length > 3 || pieces[0] !== '' || pieces[2] !== '';
  const parts = pieces.map((piece, index) =>
    index % 2 === 0
      ? JSON.stringify(piece).slice(1, -1)
      : {
          text: `{{${piece}}}`,
          hasMatched: false,
          name: piece.trim(),
          source: sourceOf(piece.trim()),
          isInText,
        },
  );
  return isInText ? ['"', ...parts, '"'] : parts;
}

/** The texts of the values that these steps select in valid JSON. A repeated name has its last value. */
function childrenOf(json: Buffer, steps: ReadonlySet<string>): ReadonlyMap<string, Buffer> {
  const children = new Map<string, Buffer>();
  let at = spaceEnd(json, 0, json.length);
  if (json[at] !== OPEN_BRACKET) {
    for (const member of membersOf(json) ?? [])
      if (steps.has(member.name)) children.set(member.name, member.bytes);
    return children;
  }
  for (let index = 0; ; index += 1) {
    const start = spaceEnd(json, at + 1, json.length);
    const end = valueEnd(json, start, json.length);
    if (end < 0) return children;
    if (steps.has(String(index))) children.set(String(index), json.subarray(start, end));
    at = spaceEnd(json, end, json.length);
  }
}

const quoted = (text: unknown): Buffer | undefined =>
  text === undefined ? undefined : Buffer.from(JSON.stringify(text));

/** Finds an event's values as JSON text. It reads each object and array at most once. */
function valuesOf(event: CloudEvent, steps: ReadonlySet<string>, topic: string | undefined) {
  const { data } = event;
  const root = data?.bytes;
  const read = new Map<Buffer, ReadonlyMap<string, Buffer>>();
  const childOf = (json: Buffer | undefined, step: string): Buffer | undefined => {
    if (json === undefined) return undefined;
    return read.getOrInsertComputed(json, () => childrenOf(json, steps)).get(step);
  };
  const named = (name: string): Buffer | undefined => {
    const attribute = attributeOf(event, name);
    if (attribute !== undefined || isKnownAttribute(name)) return quoted(attribute);
    if (name === 'key') return quoted(event.partitionkey);
    if (name === 'topic') return quoted(topic);
    return data && isDocument(data) ? childOf(root, name) : undefined;
  };
  return ({ source }: Placeholder): Buffer | undefined => {
    if (typeof source === 'string') return named(source);
    if (source.length === 0 && data?.kind === 'text') return quoted(data.value);
    return source.reduce(childOf, root);
  };
}

/** Writes a value into an open string: a string's content, nothing for null, or else its JSON. */
function writeInText(out: JsonWriter, json: Buffer): void {
  const text = json.toString().trim();
  if (text === 'null') return;
  out.text((text.charCodeAt(0) === QUOTE ? text : JSON.stringify(text)).slice(1, -1));
}

/** Fills a template. @param namesMissing for a test: a missing value becomes text like `[data.id]` */
export type Render = (
  event: CloudEvent,
  topic: string | undefined,
  namesMissing?: boolean,
) => Buffer | TransformFailure;

/** A prepared template. `fill` marks the placeholders that find a value. */
export interface Template {
  readonly fill: Render;
  readonly placeholders: readonly Placeholder[];
  /** The parts that probably do not give what their author meant. */
  readonly faults: readonly string[];
}

function faultOf(part: Part): string | undefined {
  if (typeof part !== 'string') return notationFaultOf(part.name.replace(/^data\.?/, ''));
  const stray = STRAY_BRACES.exec(part)?.[0];
  return stray && `"${stray}" is no placeholder. Write one like {{data.id}}.`;
}

/**
 * Prepares a template. A string that is one placeholder becomes the value, with its type and digits.
 * A missing value counts as null.
 * @throws TransformInvalid
 */
export function compileTemplate(body: object): Template {
  const parts = JSON.stringify(body)
    .split(JSON_STRING)
    .flatMap((json, index) => (index % 2 === 0 ? [json] : partsOfString(json)));
  const placeholders = parts.filter((part) => typeof part !== 'string');
  const sources = placeholders.map(({ source }) => source);
  if (sources.length > MAX_PLACEHOLDERS)
    throw invalid(`A template can have at most ${MAX_PLACEHOLDERS} placeholders.`);
  const paths = sources.filter((source) => typeof source !== 'string');
  const steps = new Set(sources.flat());
  const hasFields = paths.some(({ length }) => length > 0);
  const fill: Render = (event, topic, namesMissing) => {
    const { data } = event;
    if (
      data &&
      paths.length > 0 &&
      (hasFields ? !isDocument(data) && !isNull(data) : data.kind === 'bytes')
    )
      return 'not-json';
    const find = valuesOf(event, steps, topic);
    const valueOf = (part: Placeholder): Buffer => {
      const value = find(part);
      part.hasMatched ||= value !== undefined;
      return value ?? (namesMissing ? quoted(`[${part.name}]`)! : NULL);
    };
    const out = new JsonWriter();
    for (const part of parts) {
      if (typeof part === 'string') out.text(part);
      else if (part.isInText) writeInText(out, valueOf(part));
      else out.raw(valueOf(part));
      if (out.length > MAX_BODY_BYTES) return 'too-large';
    }
    return out.take();
  };
  const faults = parts.flatMap((part) => faultOf(part) ?? []);
  if (JSON.stringify(body).includes('{{{'))
    faults.push('Write a placeholder with two braces on each side, not three.');
  return { fill, placeholders, faults };
}
