import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api } from '../../../../api/client';
import { Button, Dialog, DialogButton, Failure } from '../../../../components';
import { useSession } from '../../../session/session';
import { subscriptionQuery } from '../../queries';
import { useSubscription } from '../use-subscription';
import { DeleteDialog, FlushDialog, PurgeDialog } from './questions';
import { SeekDialog } from './seek-dialog';
import { TestDialog } from './test-dialog';

const STATUS_CHANGES = {
  active: { verb: 'pause', label: 'Pause' },
  paused: { verb: 'resume', label: 'Resume' },
  disabled: { verb: 'enable', label: 'Enable' },
} as const;

function StatusButton({ id, status }: { id: string; status: keyof typeof STATUS_CHANGES }) {
  const { verb, label } = STATUS_CHANGES[status];
  const client = useQueryClient();
  const change = useMutation({
    mutationFn: () => api('POST', `/v1/subscriptions/{id}/${verb}`, { params: { id } }),
    onSettled: () => client.invalidateQueries(subscriptionQuery(id)),
  });
  return (
    <>
      <Button
        variant={status === 'active' ? undefined : 'primary'}
        busy={change.isPending}
        onClick={() => change.mutate()}
      >
        {label}
      </Button>
      {change.error && (
        <Dialog title="Could not change the status" onClose={change.reset}>
          <Failure error={change.error} />
        </Dialog>
      )}
    </>
  );
}

/** The actions that the subscription's kind and status, and the key, allow. */
export function Actions() {
  const { id, kind, status } = useSubscription();
  const { can } = useSession();
  const remove = (
    <DialogButton dialog={(close) => <DeleteDialog onClose={close} />}>Delete</DialogButton>
  );
  if (status === 'broken') return remove;
  return (
    <>
      <StatusButton id={id} status={status} />
      {kind === 'webhook' && (
        <DialogButton dialog={(close) => <TestDialog onClose={close} />}>Send a test</DialogButton>
      )}
      {kind === 'batch' && status === 'active' && (
        <DialogButton dialog={(close) => <FlushDialog onClose={close} />}>Flush</DialogButton>
      )}
      <DialogButton dialog={(close) => <SeekDialog onClose={close} />}>Seek</DialogButton>
      {kind === 'queue' && can('consume') && (
        <DialogButton dialog={(close) => <PurgeDialog onClose={close} />}>Purge</DialogButton>
      )}
      <Link className="button" to="/subscriptions/$id/edit" params={{ id }}>
        Edit
      </Link>
      {remove}
    </>
  );
}
