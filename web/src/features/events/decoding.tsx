import { Notice } from '../../components';
import type { CloudEvent } from './record-text';

const ERRORS: Partial<Record<string, string>> = {
  'unknown-schema': 'The schema registry does not know its schema.',
  'unusable-schema': 'Its schema cannot be used.',
  'does-not-fit': 'It does not match its schema.',
  'too-large': 'Its JSON would be too large.',
};

/** Whether a schema of the registry has given an event its payload. */
export const isDecoded = (event: CloudEvent): boolean =>
  'data' in event && String(event['dataschema']).startsWith('urn:schema-registry:');

/** Names the schema of a payload, or says why the payload is still bytes. */
export function DecodeNote({ event, encodedWith }: { event: CloudEvent; encodedWith?: string }) {
  const error = event['millracedecodeerror'];
  if (typeof error === 'string')
    return (
      <Notice tone="warn">
        Millrace could not decode the record&apos;s {'data_base64' in event ? 'value' : 'key'}.{' '}
        {Object.hasOwn(ERRORS, error) && ERRORS[error]}
      </Notice>
    );
  if (encodedWith)
    return (
      <Notice>
        This payload seems to be encoded with the schema <code>{encodedWith}</code>. To see it as
        JSON, let the topic decode its records with a schema registry.
      </Notice>
    );
  return (
    isDecoded(event) && (
      <p className="muted small">
        Decoded with the schema <code>{String(event['dataschema'])}</code>.
      </p>
    )
  );
}
