import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { api, reading } from '../../../../api/client';
import {
  Button,
  Confirm,
  confirming,
  DialogButton,
  Id,
  Loaded,
  Panel,
  SelectField,
  Time,
  type Closable,
} from '../../../../components';
import { useRotation } from '../../../../hooks/use-once';
import { useSubscription } from '../use-subscription';

function Secrets() {
  const { id, uid } = useSubscription();
  const query = useQuery({
    queryKey: ['secrets', uid],
    queryFn: reading('/v1/subscriptions/{id}/secret', { params: { id } }),
    // A hidden secret does not stay in the cache.
    gcTime: 0,
  });
  return (
    <Loaded query={query} what="the secret">
      {({ secrets }) =>
        secrets.map(({ secret, expiresAt }) => (
          <div key={secret}>
            <div>
              <Id value={secret} label="Copy the secret" />
            </div>
            <span className="muted small">
              {expiresAt ? (
                <>
                  Also signs until <Time value={expiresAt} />
                </>
              ) : (
                'Current'
              )}
            </span>
          </div>
        ))
      }
    </Loaded>
  );
}

function RotateDialog({ onClose, onRotated }: Closable & { onRotated: () => void }) {
  const { id, uid } = useSubscription();
  const { body, overlap } = useRotation();
  const client = useQueryClient();
  const rotate = useMutation({
    mutationFn: () => api('POST', '/v1/subscriptions/{id}/secret/rotate', { params: { id }, body }),
    gcTime: 0,
    onSuccess: async () => {
      await client.resetQueries({ queryKey: ['secrets', uid] });
      onRotated();
      onClose();
    },
  });
  return (
    <Confirm
      title="Rotate the secret?"
      action="Rotate the secret"
      danger={overlap.value === '0'}
      {...confirming(rotate)}
      onClose={onClose}
    >
      <p>
        The webhook gets a new secret. Give it to the receiver before the old one expires, or the
        receiver will reject requests.
      </p>
      <SelectField
        label="The old secret expires"
        {...overlap}
        options={{ '0': 'Now', '3600': 'In 1 hour', '86400': 'In 1 day', '604800': 'In 7 days' }}
      />
    </Confirm>
  );
}

/** A webhook's secrets. The page reads them only on request. */
export function SecretPanel() {
  const [shown, setShown] = useState(false);
  const actions = (
    <>
      <Button small icon="eye" onClick={() => setShown(!shown)}>
        {shown ? 'Hide' : 'Reveal'}
      </Button>
      <DialogButton
        small
        dialog={(close) => <RotateDialog onClose={close} onRotated={() => setShown(true)} />}
      >
        Rotate
      </DialogButton>
    </>
  );
  return (
    <Panel title="Signing secret">
      {shown ? (
        <Secrets />
      ) : (
        <p className="muted small">
          The receiver uses it to check that a request comes from Millrace.
        </p>
      )}
      <div className="row">{actions}</div>
    </Panel>
  );
}
