/** Shapes the payload of an event. See ADR 246. */
import { isJsonObject } from '#common/json/json-object.js';
import { plainEvent, type CloudEvent } from '../cloud-event.js';
import { EventView, storedExtensionsOf } from '../codec/event-view.js';
import { EventData } from '../event-data.js';
import { compileCut, isDocument } from './cut-json.js';
import { compileTemplate, type Render } from './template.js';
import { parsePath } from './transform-path.js';
import {
  failureMessages,
  TRANSFORM_ERROR,
  TransformInvalid,
  type TransformFailure,
} from './transform.errors.js';

/** A transform as users write it. Null counts as missing. */
export interface Transform {
  readonly omit?: readonly string[] | null;
  readonly keep?: readonly string[] | null;
  readonly body?: Readonly<Record<string, unknown>> | null;
}

/** A checked transform. Its functions never throw. */
export interface CompiledTransform {
  /** Applies `omit` or `keep`. Data that cannot be cut is withheld: see `transformFailureOf`. */
  readonly shape: (event: CloudEvent) => CloudEvent;
  /** Fills `body` with an event that `shape` has returned; undefined: there is no template. */
  readonly render: Render | undefined;
}

const MAX_PATHS = 64;
const MAX_DEPTH = 32;
const MAX_BYTES = 16 * 1024;

const invalid = (message: string, path = 'transform') => new TransformInvalid(message, { path });

/** Why an event's data was withheld; undefined: it was not. */
export function transformFailureOf(event: CloudEvent): TransformFailure | undefined {
  if (event.data !== undefined) return undefined;
  const mark = storedExtensionsOf(event)[TRANSFORM_ERROR]?.toString() ?? '';
  return Object.hasOwn(failureMessages, mark) ? (mark as TransformFailure) : undefined;
}

const withheld = (event: CloudEvent, failure: TransformFailure): CloudEvent => ({
  ...plainEvent(event),
  datacontenttype: undefined,
  extensions: { ...event.extensions, [TRANSFORM_ERROR]: failure },
  data: undefined,
});

function compileShape(mode: 'omit' | 'keep', texts: unknown): CompiledTransform['shape'] {
  const where = `transform.${mode}`;
  if (!Array.isArray(texts) || texts.length > MAX_PATHS || texts.some((t) => typeof t !== 'string'))
    throw invalid(`${where} must be a list of at most ${MAX_PATHS} paths.`, where);
  if (mode === 'omit' && texts.length === 0) return (event) => event;
  const paths = texts.map((text: string) => parsePath(text, where));
  const cut = compileCut(mode, paths);
  return (event) => {
    const whole = event.data;
    if (whole === undefined) return event;
    if (!isDocument(whole)) return withheld(event, 'not-json');
    const range = cut(whole.range);
    if (range === undefined) return withheld(event, 'too-deep');
    if (range === whole.range) return event;
    const dataForm = whole.isOneLineJson ? 'one-line-json' : whole.kind;
    const data = EventData.at(range, undefined, { dataForm });
    return event instanceof EventView
      ? new EventView(event.stored, event.storedExtensions, data)
      : { ...plainEvent(event), data };
  };
}

/** Rejects values that Postgres cannot store, or that a double may have rounded. */
function requireStorable(value: unknown, depth = 0): void {
  if (depth > MAX_DEPTH) throw invalid(`A transform can be nested at most ${MAX_DEPTH} deep.`);
  if (typeof value === 'string' && (value.includes('\0') || /\p{Cs}/u.test(value)))
    throw invalid('A transform must not contain a NUL character or half a character.');
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    throw invalid('A number in the transform is too large to stay exact. Write it as a string.');
  if (typeof value !== 'object' || value === null) return;
  for (const part of Object.entries(value).flat()) requireStorable(part, depth + 1);
}

function compileRender(body: unknown): CompiledTransform['render'] {
  if (body == null) return undefined;
  if (!isJsonObject(body)) throw invalid('transform.body must be a JSON object.', 'transform.body');
  const fill = compileTemplate(body);
  return (shaped, namesMissing) => transformFailureOf(shaped) ?? fill(shaped, namesMissing);
}

const compiled = new WeakMap<Transform, CompiledTransform>();

/** Checks and prepares a transform, once for each object. @throws TransformInvalid */
export function compileTransform(transform: Transform): CompiledTransform {
  const known = compiled.get(transform);
  if (known !== undefined) return known;
  const { omit, keep, body, ...others } = transform;
  const [other] = Object.keys(others);
  if (other !== undefined) throw invalid(`A transform has omit, keep or body, but no "${other}".`);
  if (omit != null && keep != null) throw invalid('Set either omit or keep, not both.');
  requireStorable(transform);
  if (Buffer.byteLength(JSON.stringify(transform)) > MAX_BYTES)
    throw invalid(`A transform can have at most ${MAX_BYTES} bytes.`);
  const shape = keep == null ? compileShape('omit', omit ?? []) : compileShape('keep', keep);
  const result = { shape, render: compileRender(body) };
  compiled.set(transform, result);
  return result;
}

/** Applies the `omit` or `keep` of a checked transform, if there is one. */
export const shapeEvent = (
  transform: Transform | null | undefined,
  event: CloudEvent,
): CloudEvent => (transform == null ? event : compileTransform(transform).shape(event));
