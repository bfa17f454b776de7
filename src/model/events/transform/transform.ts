/** Shapes the payload of an event. See ADR 246. */
import { isJsonObject } from '#lib/json/json-object.js';
import { plainEvent, type CloudEvent } from '../cloud-event.js';
import { EventView, storedExtensionsOf } from '../codec/event-view.js';
import { EventData } from '../event-data.js';
import { arrayIndex } from '../filter/data-path.js';
import type { DataPath } from '../filter/filter-node.js';
import { compileCut, isDocument, isNull, type CutSelector } from './cut-json.js';
import { compileTemplate, type Render, type Template } from './template.js';
import { cutFaultOf, intendedPaths, parsePath, startsWith } from './transform-path.js';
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
  /** The paths that `shape` omits or keeps. */
  readonly paths: readonly DataPath[];
  /** The parts that cannot work as they were meant. Only a transform from 0.1.0 may have some. */
  readonly nearMisses: readonly { readonly field: keyof Transform; readonly message: string }[];
  /** The paths and placeholders without any match so far; none before `shape` has had `minUses`. */
  readonly unmatched: (minUses: number) => readonly string[];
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

function selectorsOf(mode: 'omit' | 'keep', texts: unknown): readonly CutSelector[] {
  const where = `transform.${mode}`;
  if (!Array.isArray(texts) || texts.length > MAX_PATHS || texts.some((t) => typeof t !== 'string'))
    throw invalid(`${where} must be a list of at most ${MAX_PATHS} paths.`, where);
  return texts.map((text: string) => ({
    text,
    // A guess may hide more, but must never show more.
    paths: [parsePath(text, where), ...(mode === 'omit' ? intendedPaths(text) : [])],
    hasMatched: false,
  }));
}

function compileShape(
  mode: 'omit' | 'keep',
  selectors: readonly CutSelector[],
): CompiledTransform['shape'] {
  if (mode === 'omit' && selectors.length === 0) return (event) => event;
  const cut = compileCut(mode, selectors);
  return (event) => {
    const whole = event.data;
    if (whole === undefined) return event;
    if (!isDocument(whole)) return isNull(whole) ? event : withheld(event, 'not-json');
    const range = cut(whole.range);
    if (range === undefined) return withheld(event, 'too-deep');
    if (range === whole.range) return event;
    const dataForm = whole.isOneLineJson ? 'one-line-json' : whole.kind;
    const data = EventData.at(range, undefined, { dataForm });
    return event instanceof EventView
      ? new EventView(event.stored, event.storedExtensions, data, event.isWithheld)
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

function templateOf(body: unknown): Template | undefined {
  if (body == null) return undefined;
  if (!isJsonObject(body)) throw invalid('transform.body must be a JSON object.', 'transform.body');
  return compileTemplate(body);
}

const namesOf = (path: DataPath): DataPath => path.filter((step) => !arrayIndex.test(step));

/** Whether a cut certainly leaves nothing at a path. The elements of an array can move up. */
function removes(mode: 'omit' | 'keep', listed: readonly DataPath[], path: DataPath): boolean {
  const names = namesOf(path);
  if (mode === 'omit') return listed.some((each) => startsWith(names, each));
  const overlaps = (kept: DataPath) => startsWith(names, kept) || startsWith(kept, names);
  return path.length > 0 && !listed.map(namesOf).some(overlaps);
}

function prepare({ omit, keep, body }: Transform): CompiledTransform {
  const mode = keep == null ? 'omit' : 'keep';
  const selectors = selectorsOf(mode, keep ?? omit ?? []);
  const paths = selectors.flatMap((each) => each.paths);
  const shape = compileShape(mode, selectors);
  const { fill, placeholders = [], faults = [] } = templateOf(body) ?? {};
  const emptied = placeholders
    .filter(({ source }) => typeof source !== 'string' && removes(mode, paths, source))
    .map(({ text }) => `${text} never has a value, because ${mode} removes it.`);
  const cutFaults = selectors.flatMap(({ text }) => cutFaultOf(text) ?? []);
  let uses = 0;
  return {
    shape(event) {
      uses += 1;
      return shape(event);
    },
    render: fill && ((shaped, ...rest) => transformFailureOf(shaped) ?? fill(shaped, ...rest)),
    paths,
    nearMisses: [
      ...cutFaults.map((message) => ({ field: mode, message }) as const),
      ...[...faults, ...emptied].map((message) => ({ field: 'body', message }) as const),
    ],
    unmatched: (minUses) =>
      [...selectors, ...placeholders]
        .filter(({ hasMatched }) => uses >= minUses && !hasMatched)
        .map(({ text }) => text),
  };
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
  const result = prepare({ omit, keep, body });
  compiled.set(transform, result);
  return result;
}

/**
 * Checks a transform that a user writes.
 * @param stored the one that it replaces. Its near misses may stay, so that they block no other change.
 * @param where the name of the setting
 * @throws TransformInvalid
 */
export function requireNoNearMiss(
  transform: Transform,
  stored?: Transform | null,
  where = 'transform',
): void {
  const known = stored ? compileTransform(stored).nearMisses : [];
  for (const { field, message } of compileTransform(transform).nearMisses)
    if (!known.some((each) => each.field === field && each.message === message))
      throw invalid(message, `${where}.${field}`);
}

/** Applies the `omit` or `keep` of a checked transform, if there is one. */
export const shapeEvent = (
  transform: Transform | null | undefined,
  event: CloudEvent,
): CloudEvent => (transform == null ? event : compileTransform(transform).shape(event));
