import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, MillraceError } from '../../../../api/client';
import { Confirm, type Closable } from '../../../../components';
import { plural } from '../../../../lib/format';
import { useRefresh, useSubscription } from '../use-subscription';

/** Passes over letters that are gone, so the user can repeat it after a failure. */
async function deleteAll(id: string, letters: readonly string[]): Promise<void> {
  for (const deadLetterId of letters) {
    try {
      await api('DELETE', '/v1/subscriptions/{id}/dead-letters/{deadLetterId}', {
        params: { id, deadLetterId },
      });
    } catch (error) {
      if (!(error instanceof MillraceError && error.code === 'SUBSCRIPTIONS.DEAD_LETTER_NOT_FOUND'))
        throw error;
    }
  }
}

/** Deletes the dead letters that were selected when it opened. */
export function DeleteLettersDialog(props: Closable & { ids: string[]; onDeleted: () => void }) {
  const { id } = useSubscription();
  const [ids] = useState(props.ids);
  const remove = useMutation({ mutationFn: () => deleteAll(id, ids), onSettled: useRefresh() });
  const action = `Delete ${plural(ids.length, 'dead letter')}`;
  return (
    <Confirm
      title={`${action}?`}
      action={action}
      danger
      busy={remove.isPending}
      error={remove.error}
      onConfirm={() => remove.mutate(undefined, { onSuccess: props.onDeleted })}
      onClose={props.onClose}
    >
      <p>You cannot redrive a deleted dead letter. The topic does not change.</p>
    </Confirm>
  );
}
