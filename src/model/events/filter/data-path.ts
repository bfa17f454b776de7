import type { DataPath } from './filter-node.js';
import { FilterInvalid } from './filter.errors.js';

const badEscape = /~(?![01])/;

/**
 * Parses a path into a payload: steps separated by dots (`commits.0.id`), or a JSON Pointer (RFC
 * 6901), which starts with `/` and allows names with dots.
 * @throws FilterInvalid
 */
export const parseDataPath = (text: string, where: string): DataPath => {
  const invalid = (why: string): FilterInvalid =>
    new FilterInvalid(`"${text}" is not a valid path into the data: ${why}.`, { path: where });
  if (text === '') throw invalid('it is empty');
  if (text.startsWith('/')) {
    if (badEscape.test(text)) throw invalid('write "~" as "~0", and "/" in a name as "~1"');
    return text
      .slice(1)
      .split('/')
      .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
  }
  const steps = text.split('.');
  if (steps.includes('')) throw invalid('a step between two dots is empty');
  return steps;
};

/** Matches a step that can select an element of an array. */
export const arrayIndex = /^(?:0|[1-9]\d{0,9})$/;

const step = (value: unknown, name: string): unknown => {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) return arrayIndex.test(name) ? (value as unknown[])[+name] : undefined;
  return Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined;
};

/** The value at a path of parsed JSON; undefined if it does not exist. */
export const valueAt = (root: unknown, path: DataPath): unknown => {
  let value = root;
  for (const name of path) {
    value = step(value, name);
    if (value === undefined) return undefined;
  }
  return value;
};
