/** Names the schemas of a registry in events and responses. */
import type { CloudEvent } from '../cloud-event.js';
import type { ReadRecord } from '../codec/record-bytes.js';
import { frameOf, type SchemaId } from './frame.js';
import { isOpaque } from './opaque.js';

/** The `dataschema` of a decoded event. Customers see it, so it does not name the registry. */
export const schemaUrn = ({ kind, id }: SchemaId): string =>
  `urn:schema-registry:${kind === 'globalId' ? 'global-id' : kind}:${id}`;

/** The schema that a record's value names, if its event shows that value as bytes. */
export function encodingOf(record: ReadRecord, { data }: CloudEvent): string | undefined {
  if (data !== undefined && data.kind !== 'bytes') return undefined;
  const { headers } = record;
  const frame = isOpaque(headers) ? undefined : frameOf('value', record.value, headers);
  return frame && schemaUrn(frame.schema);
}
