import { useQuery } from '@tanstack/react-query';
import { Facts, Loaded, Panel } from '../../components';
import { encryptionQuery } from './queries';

/** Where a rotation of the encryption key stands. Its steps are restarts, so it has no button. */
export function EncryptionPanel() {
  const encryption = useQuery(encryptionQuery);
  return (
    <Panel
      title="Encryption"
      description="Protects the secrets of webhooks, sources, S3 stores and SQS clients."
    >
      <Loaded query={encryption} what="the state of the encryption">
        {({ key, formerKeys, processes, message }) => (
          <Facts
            facts={{
              Fingerprint: key,
              'Also needed': formerKeys.join(', ') || 'No other',
              Processes: processes.length,
              Rotation: message,
            }}
          />
        )}
      </Loaded>
    </Panel>
  );
}
