import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { api, needsForce } from '../../../../api/client';
import { Confirm, confirming, type Closable } from '../../../../components';
import { plural } from '../../../../lib/format';
import { subscriptionQuery } from '../../queries';
import { subjectOf } from '../../title';
import { useStats, useSubscription } from '../use-subscription';
import { useOperation } from './use-operation';

/** Deletes the subscription after the user has typed its id, or its service's. */
export function DeleteDialog({ onClose }: Closable) {
  const { id, queue } = useSubscription();
  const client = useQueryClient();
  const navigate = useNavigate();
  const remove = useMutation({
    mutationFn: (force: boolean) =>
      api('DELETE', '/v1/subscriptions/{id}', { params: { id }, query: { force } }),
    onSuccess: async () => {
      await navigate({ to: '/subscriptions' });
      client.removeQueries(subscriptionQuery(id));
    },
  });
  const force = needsForce(remove.error);
  return (
    <Confirm
      title={`Delete ${subjectOf({ id, queue })}?`}
      action={force ? 'Delete it anyway' : 'Delete the subscription'}
      danger
      mustType={queue?.consumerGroup ?? id}
      {...confirming(remove, force)}
      onClose={onClose}
    >
      <p>
        Delivery ends, and Millrace deletes its position, its gaps, and everything that is waiting
        or dead. You cannot undo this. The topic keeps its events.
      </p>
    </Confirm>
  );
}

/** The properties of a `Confirm` that starts an operation. */
function useConfirmed(send: () => Promise<{ id: string }>, onClose: () => void) {
  const { start, busy, error } = useOperation(send, onClose);
  return { onConfirm: start, busy, error, onClose };
}

/** Empties a queue. */
export function PurgeDialog({ onClose }: Closable) {
  const { id, queue } = useSubscription();
  const { data: stats } = useStats();
  const operation = useConfirmed(
    () => api('POST', '/v1/queues/{id}/purge', { params: { id } }),
    onClose,
  );
  return (
    <Confirm
      title={`Purge ${subjectOf({ id, queue })}?`}
      action="Purge the queue"
      danger
      {...operation}
    >
      {stats && 'backlog' in stats && (
        <p>
          The queue has {stats.unread > 0 && 'about '}
          {stats.isCaughtUp === false && 'at least '}
          <strong>
            {plural(stats.waiting + stats.running + stats.delayed + stats.retrying, 'job')}
          </strong>{' '}
          now.
        </p>
      )}
      <p>
        A purge drops all unfinished jobs: running, delayed and retrying ones too, and any that
        arrive before you confirm. Dead jobs stay. To skip a fixed range, use Replay.
      </p>
    </Confirm>
  );
}

/** Writes the open batches of a batch subscription. */
export function FlushDialog({ onClose }: Closable) {
  const { id } = useSubscription();
  const operation = useConfirmed(
    () => api('POST', '/v1/subscriptions/{id}/flush', { params: { id } }),
    onClose,
  );
  return (
    <Confirm title="Write the open batches now?" action="Write the files" {...operation}>
      <p>Millrace writes all waiting events. These files may be smaller than usual.</p>
    </Confirm>
  );
}
