import { parseDataPath } from '../filter/data-path.js';
import type { DataPath } from '../filter/filter-node.js';
import { FilterInvalid } from '../filter/filter.errors.js';
import { TransformInvalid } from './transform.errors.js';

const MAX_STEPS = 16;
/** The notations of JSONPath and jq. As names they would match nothing, and so hide nothing. */
const FOREIGN_NOTATION = /^\$\.|^(?!\/).*\[[\d*]*\]|(?:^|[./])\*+(?:$|[./])/;

/** Parses a path into the data, as filters write it. @throws TransformInvalid */
export function parsePath(text: string, where: string): DataPath {
  const invalid = (message: string) => new TransformInvalid(message, { path: where });
  if (FOREIGN_NOTATION.test(text))
    throw invalid(`Write "${text}" without "$", "*" and brackets, like "items.price".`);
  try {
    const path = parseDataPath(text, where);
    if (path.length > MAX_STEPS) throw invalid(`"${text}" has more than ${MAX_STEPS} steps.`);
    return path;
  } catch (error) {
    throw error instanceof FilterInvalid ? invalid(error.message) : error;
  }
}

const FROM_THE_EVENT = /^data(?:\.|$)/;
/** Lists, quotes, operators and stray spaces. Few names have them, and a JSON Pointer reaches those. */
const STRAY_IN_DOTS = /[,;|/\\[\]{}'"`?“”‘’\p{Cc}\u200b]|->|^@\.|\.#\.|(?:^|\.)[\s!-]|\s(?:\.|$)/u;
const STRAY_IN_POINTER = /[,;|]\s*\/|\/$/;

/** Why a valid path probably does not select what its author meant; undefined: it looks right. */
export function notationFaultOf(text: string): string | undefined {
  if (text.includes('*')) return `"${text}" has a wildcard. Name each field.`;
  if (!(text.startsWith('/') ? STRAY_IN_POINTER : STRAY_IN_DOTS).test(text)) return undefined;
  return `"${text}" is not one path like "items.cost". If a name has such characters, write a JSON Pointer, like "/a,b".`;
}

/** Like `notationFaultOf`, for a path of `omit` or `keep`. */
export const cutFaultOf = (text: string): string | undefined =>
  notationFaultOf(text) ??
  (FROM_THE_EVENT.test(text)
    ? `"${text}" begins with "data", but paths begin inside the data. Leave that step out. If the data has a field "data", write "/${text.replaceAll('.', '/')}".`
    : undefined);

/**
 * The paths that the author of a faulty one probably meant. Only 0.1.0 stored such paths, and no
 * migration can replace them (docs/design/topics.md#a-path-that-nearly-matches).
 */
export function intendedPaths(text: string): DataPath[] {
  if (cutFaultOf(text) === undefined) return [];
  return text
    .split(/[,;|\p{Cc}]/u)
    .map((one) =>
      one
        .split(/(?<!\\)\.|[/[\]{}'"`?“”‘’]|->/)
        .map((step) => step.replaceAll(/[\\\u200b]|^\s*[!-]/g, '').trim())
        .filter((step) => !/^[$#@]?$/.test(step)),
    )
    .flatMap((path) => (path[0] === 'data' ? [path, path.slice(1)] : [path]))
    .filter(({ length }) => length > 0 && length <= MAX_STEPS);
}

/** Whether a path is `start`, or lies inside it. */
export const startsWith = (path: DataPath, start: DataPath): boolean =>
  start.every((step, index) => path[index] === step);

/** A path or a placeholder of a transform, and whether an event has had a value there. */
export interface Selector {
  readonly text: string;
  hasMatched: boolean;
}
