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
