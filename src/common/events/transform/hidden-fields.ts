/** The fields that a topic hides from all customers. See ADR 247. */
import type { CloudEvent } from '../cloud-event.js';
import { arrayIndex } from '../filter/data-path.js';
import { parsePath } from './transform-path.js';
import { TransformInvalid } from './transform.errors.js';
import { compileTransform, shapeEvent, type Transform } from './transform.js';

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
 * @throws TransformInvalid
 */
export function requireCustomerTransform(transform: Transform): void {
  const invalid = (message: string) => new TransformInvalid(message, { path: FIELD });
  compileTransform(transform);
  const { omit, keep } = transform;
  if ('body' in transform || !(keep ?? omit?.length))
    throw invalid(`${FIELD} needs paths in omit or keep, and has no body. Null turns it off.`);
  for (const path of keep ?? omit ?? [])
    if (parsePath(path, FIELD).some((step) => arrayIndex.test(step)))
      throw invalid(`"${path}" has a number as a step. Leave it out, to reach all elements.`);
}
