import { useMutation, useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useId, useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import {
  Button,
  Confirm,
  FilterEditor,
  Loading,
  Notice,
  type Closable,
} from '../../../../components';
import { useParam, useSetParams } from '../../../../hooks/use-param';
import { plural } from '../../../../lib/format';
import { readJson } from '../../../../lib/json';
import { isOutdated } from '../actions/use-operation';
import { useRefresh, useSubscription } from '../use-subscription';

type Body = Schemas['RetryChoiceBody'];

const post = (id: string, body: Body) =>
  api('POST', '/v1/subscriptions/{id}/retry', { params: { id }, body });

function Counted({ total }: { total: number }) {
  const { status } = useSubscription();
  if (status === 'broken') return <Notice>A broken subscription cannot deliver events.</Notice>;
  if (total === 0) return <Notice title="No dead letter matches." />;
  return (
    <Notice title={`Millrace counted ${plural(total, 'dead letter')}.`}>
      It retries only these, with all their attempts. Dead letters that appear after the count stay.
      {status !== 'active' && ` The events wait while the subscription is ${status}.`}
    </Notice>
  );
}

/** Counts dead letters: those in `ids` or `group`, those of a filter, or all. Then it retries the counted ones. */
export function RetryDialog({
  ids,
  group,
  byFilter,
  onClose,
}: Closable & { ids?: string[]; group?: string; byFilter?: boolean }) {
  const { id, status } = useSubscription();
  const navigate = useNavigate();
  const [cursor] = useParam('cursor');
  const [state] = useParam('state');
  const setParams = useSetParams();
  const [text, setText] = useState('');
  const filter = readJson(text);
  const count = useQuery({
    queryKey: ['retry-count', useId(), text],
    queryFn: () =>
      post(id, {
        state: 'dead',
        ids,
        group,
        filter: filter.value as Body['filter'],
        dryRun: true,
      }) as Promise<Schemas['DeadLetterCountView']>,
    enabled: !byFilter,
    // The number must not change unless the user asks.
    staleTime: Infinity,
    gcTime: 0,
  });
  const retry = useMutation({
    onSuccess: useRefresh(),
    mutationFn: (confirmation: string) =>
      post(id, { confirmation }) as Promise<Schemas['OperationView']>,
  });
  const counted =
    count.isFetching || count.error || isOutdated(retry.error) ? undefined : count.data;
  function recount() {
    retry.reset();
    void count.refetch();
  }
  function onSuccess({ id: operation }: { id: string }) {
    onClose();
    // A queue's list of messages stays open.
    if (state) return setParams({ operation, cursor, letter: undefined });
    void navigate({
      to: '/subscriptions/$id/dead-letters',
      params: { id },
      search: { operation, cursor: group ? undefined : cursor },
    });
  }
  return (
    <Confirm
      title="Retry dead letters"
      action={counted ? `Retry ${plural(counted.total, 'dead letter')}` : 'Retry'}
      disabled={!counted?.total || status === 'broken'}
      busy={retry.isPending}
      error={count.error ?? retry.error}
      onConfirm={() => counted && retry.mutate(counted.confirmation, { onSuccess })}
      onClose={onClose}
    >
      {byFilter && <FilterEditor value={text} onChange={setText} />}
      {(byFilter || count.error || isOutdated(retry.error)) && (
        <div>
          <Button
            disabled={filter.error !== undefined}
            busy={count.isFetching || retry.isPending}
            onClick={recount}
          >
            {count.isFetched ? 'Count again' : 'Count'}
          </Button>
        </div>
      )}
      {count.isFetching && <Loading what="the count" />}
      {counted && <Counted total={counted.total} />}
    </Confirm>
  );
}
