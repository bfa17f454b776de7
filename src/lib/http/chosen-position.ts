import { RequestInvalid } from './request-errors.js';

/** The position with which a request chooses among duplicates, if it has one. @throws RequestInvalid */
export function chosenPosition(fields: Readonly<{ partition?: number; offset?: number }>) {
  const { partition, offset } = fields;
  if (partition !== undefined && offset !== undefined) return { partition, offset };
  if (partition === undefined && offset === undefined) return undefined;
  throw new RequestInvalid('Give both `partition` and `offset`, or neither.');
}
