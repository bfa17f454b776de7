import { useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import { api, type Schemas } from '../../../../api/client';
import { Confirm, Loading, type Closable } from '../../../../components';
import { deadText, nounsOf } from '../../kinds';
import { useOperation } from '../actions/use-operation';
import { useSubscription } from '../use-subscription';

type Body = Schemas['DeleteLettersBody'];

/** Counts the dead letters that were chosen when it opened, and deletes the counted ones. */
export function DeleteLettersDialog({
  onClose,
  cause,
  ...choice
}: Closable & Body & { cause?: string }) {
  const { id, kind } = useSubscription();
  const post = (body: Body) =>
    api('POST', '/v1/subscriptions/{id}/dead-letters/delete', { params: { id }, body });
  const { data: counted, ...count } = useQuery({
    queryKey: ['deletion-count', useId()],
    queryFn: () => post({ ...choice, dryRun: true }) as Promise<Schemas['DeadLetterCountView']>,
    staleTime: Infinity,
    gcTime: 0,
  });
  const { start, busy, error } = useOperation(
    (confirmation: string) => post({ confirmation }) as Promise<Schemas['OperationView']>,
    onClose,
  );
  const action = `Delete ${counted ? deadText(kind, counted.total) : `dead ${nounsOf(kind).many}`}`;
  return (
    <Confirm
      title={`${action}?`}
      action={action}
      danger
      disabled={!counted?.total}
      busy={busy}
      error={count.error ?? error}
      onConfirm={() => counted && start(counted.confirmation)}
      onClose={onClose}
    >
      {count.isFetching && <Loading what="the count" />}
      {cause && <p className="failure-message">{cause}</p>}
      <p>You cannot retry a deleted {nounsOf(kind).one}. The topic does not change.</p>
    </Confirm>
  );
}
