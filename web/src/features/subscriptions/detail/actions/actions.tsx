import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../../../../api/client';
import { Button, deleteAction, Dialog, Failure, Menu, type Action } from '../../../../components';
import { useSession } from '../../../session/session';
import { subscriptionQuery } from '../../queries';
import { useSubscription } from '../use-subscription';
import { DeleteDialog, FlushDialog, PurgeDialog } from './questions';
import { ResendDialog } from './resend-dialog';
import { SeekDialog } from './seek-dialog';
import { TestDialog } from './test-dialog';

const TEST: Action = {
  label: 'Send a test',
  icon: 'send',
  dialog: (close) => <TestDialog onClose={close} />,
};
const FLUSH: Action = {
  label: 'Flush',
  icon: 'file',
  dialog: (close) => <FlushDialog onClose={close} />,
};
const REPLAY: Action = {
  label: 'Replay',
  icon: 'replay',
  dialog: (close) => <SeekDialog onClose={close} />,
};
const RESEND: Action = {
  label: 'Resend a period',
  icon: 'send',
  dialog: (close) => <ResendDialog onClose={close} />,
};
const PURGE: Action = {
  label: 'Purge',
  icon: 'close',
  danger: true,
  dialog: (close) => <PurgeDialog onClose={close} />,
};
const DELETE = deleteAction((close) => <DeleteDialog onClose={close} />);

/** The actions that the subscription's kind and status, and the key, allow. The first is the main one. */
function useActions(change: (verb: 'pause' | 'resume') => void): Action[] {
  const { id, kind, status } = useSubscription();
  const { can } = useSession();
  const navigate = useNavigate();
  const edit = () => void navigate({ to: '/subscriptions/$id/edit', params: { id } });
  const resume: Action | false = (status === 'paused' || status === 'disabled') && {
    label: 'Resume',
    icon: 'play',
    onAction: () => change('resume'),
  };
  const pause: Action | false = status === 'active' && {
    label: 'Pause',
    icon: 'pause',
    onAction: () => change('pause'),
  };
  if (!can('operate')) return [];
  const actions: (Action | false)[] = [
    resume,
    kind === 'webhook' && TEST,
    kind === 'batch' && status === 'active' && FLUSH,
    // A replay runs finished jobs again, so it must not be the first thing that a queue offers.
    kind === 'queue' && pause,
    kind !== 'queue' && REPLAY,
    { label: 'Edit', icon: 'edit', onAction: edit },
    kind === 'queue' ? REPLAY : pause,
    (kind === 'queue' || kind === 'webhook') && RESEND,
    kind === 'queue' && can('purge') && PURGE,
    DELETE,
  ];
  return (can('manage') ? actions : [resume, pause]).filter((action) => action !== false);
}

/** One main action, and a menu with the others. */
export function Actions() {
  const { id, status } = useSubscription();
  const client = useQueryClient();
  const change = useMutation({
    mutationFn: (verb: 'pause' | 'resume') =>
      api('POST', `/v1/subscriptions/{id}/${verb}`, { params: { id } }),
    onSettled: () => client.invalidateQueries(subscriptionQuery(id)),
  });
  const [main, ...others] = useActions(change.mutate);
  // The action stays the one that was clicked, even if the status changes meanwhile.
  const [opened, open] = useState<Action>();
  if (!main) return null;
  if (status === 'broken') return <Menu items={[DELETE]} />;
  return (
    <>
      <Button
        variant="primary"
        icon={main.icon}
        busy={change.isPending}
        onClick={main.onAction ?? (() => open(main))}
      >
        {main.label}
      </Button>
      <Menu items={others} />
      {opened?.dialog?.(() => open(undefined))}
      {change.error && (
        <Dialog title="Could not change the status" onClose={change.reset}>
          <Failure error={change.error} />
        </Dialog>
      )}
    </>
  );
}
