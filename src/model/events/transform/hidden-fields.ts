/** The fields that a topic hides from all customers. See ADR 247. */
import type { CloudEvent } from '../cloud-event.js';
import { arrayIndex } from '../filter/data-path.js';
import type { DataPath, FilterNode } from '../filter/filter-node.js';
import { parseFilter } from '../filter/parse-filter.js';
import { parsePath, startsWith } from './transform-path.js';
import { TransformInvalid } from './transform.errors.js';
import { compileTransform, requireNoNearMiss, shapeEvent, type Transform } from './transform.js';

const FIELD = 'customerTransform';

/** A reader of events, such as a subscription. */
interface WithHiddenFields {
  /** The present `customerTransform` of each topic, by its name. Only a tenant's reader has it. */
  readonly hiddenFields?: ReadonlyMap<string, Transform>;
}

/** An event of a topic, as a reader may see it. A second call changes nothing more. */
export const withoutHidden = (
  reader: WithHiddenFields & { readonly topic: string },
  event: CloudEvent,
  topic = reader.topic,
): CloudEvent => shapeEvent(reader.hiddenFields?.get(topic), event);

/**
 * Checks a topic's `customerTransform`. It may not pick elements of arrays: the others would move
 * up, and a second cut would remove another one.
 * @param stored see `requireNoNearMiss`
 * @throws TransformInvalid
 */
export function requireCustomerTransform(transform: Transform, stored?: Transform | null): void {
  const invalid = (message: string) => new TransformInvalid(message, { path: FIELD });
  requireNoNearMiss(transform, stored, FIELD);
  const { omit, keep } = transform;
  if ('body' in transform || !(keep ?? omit?.length))
    throw invalid(`${FIELD} needs paths in omit or keep, and has no body. Null turns it off.`);
  for (const path of keep ?? omit ?? [])
    if (parsePath(path, FIELD).some((step) => arrayIndex.test(step)))
      throw invalid(`"${path}" has a number as a step. Leave it out, to reach all elements.`);
}

/** Whether a valid filter has a condition on a field that a checked `customerTransform` hides. */
export function testsHiddenField(filter: unknown, hidden: Transform): boolean {
  const listed = compileTransform(hidden).paths;
  const isHidden = (node: FilterNode, parent: DataPath): boolean => {
    if (node.op === 'attribute') return false;
    if (node.op !== 'data') return [node.of].flat().some((each) => isHidden(each, parent));
    // The listed paths pass through arrays without naming an element.
    const path = [...parent, ...node.path.filter((step) => !arrayIndex.test(step))];
    if (node.test === 'elemMatch') return node.of.some((each) => isHidden(each, path));
    const isListed = listed.some((each) => startsWith(path, each));
    if (!hidden.keep) return isListed;
    // The objects around a kept field still exist.
    return !isListed && !(node.test === 'exists' && listed.some((each) => startsWith(each, path)));
  };
  return isHidden(parseFilter(filter ?? []), []);
}
