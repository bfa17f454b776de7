import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, hasStatus } from '../../api/client';
import { Button, Confirm, confirming, Dialog, Notice, TextView } from '../../components';
import { newUuid } from '../../hooks/use-once';
import { bodyOf, EMPTY_DRAFT, idFault } from './key-draft';
import { KeyFields } from './key-fields';
import { refreshKeys } from './queries';

/** Creates a key, and shows it once. */
export function CreateKeyDialog({ onClose }: { onClose: () => void }) {
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [ownId] = useState(() => `key-${newUuid()}`);
  const create = useMutation({
    mutationFn: () =>
      api('POST', '/v1/keys', { body: bodyOf({ ...draft, id: draft.id || ownId }) }).catch(
        (error: unknown) => {
          if (draft.id || !hasStatus(error, 409)) throw error;
          throw new Error(
            `An earlier attempt has created ${ownId}, but the response with the key was lost. Revoke it, and create another.`,
          );
        },
      ),
    onSettled: refreshKeys,
    // The cache must not keep the key after the dialog has closed.
    gcTime: 0,
  });
  if (create.data)
    return (
      <Dialog title={`The key ${create.data.id} is ready`} onClose={onClose}>
        <Notice tone="warn">Copy it now. Millrace cannot show it again.</Notice>
        <TextView label="The new key" text={create.data.key} />
        {create.data.sqs && (
          <TextView
            label="The credentials for SQS"
            text={`AWS_ACCESS_KEY_ID=${create.data.accessKeyId}\nAWS_SECRET_ACCESS_KEY=${create.data.secretAccessKey}`}
          />
        )}
        <div className="dialog-actions">
          <Button variant="primary" onClick={onClose}>
            Done
          </Button>
        </div>
      </Dialog>
    );
  return (
    <Confirm
      title="New key"
      action="Create the key"
      disabled={draft.scopes.length === 0 || idFault(draft) !== undefined}
      {...confirming(create)}
      onClose={onClose}
    >
      <KeyFields draft={draft} onChange={setDraft} />
    </Confirm>
  );
}
