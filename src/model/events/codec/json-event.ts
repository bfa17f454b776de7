/** An event in the CloudEvents JSON event format, as an object. */
import { contentTypeOf, knownAttributes, type CloudEvent } from '../cloud-event.js';

/** All attributes that are set, the known ones first. */
const attributesOf = (event: CloudEvent): Record<string, unknown> => {
  const json: Record<string, unknown> = {};
  for (const name of knownAttributes) {
    const value = name === 'datacontenttype' ? contentTypeOf(event) : event[name];
    if (value !== undefined) json[name] = value;
  }
  for (const name of Object.keys(event.extensions)) json[name] = event.extensions[name];
  return json;
};

/**
 * An event as an object in JSON format: JSON and text as `data`, other bytes as `data_base64`.
 */
export const toJsonEvent = (event: CloudEvent): Record<string, unknown> => {
  const json = attributesOf(event);
  if (event.data === undefined) return json;
  if (event.data.kind === 'bytes') json['data_base64'] = event.data.bytes.toString('base64');
  else json['data'] = event.data.exactValue;
  return json;
};
