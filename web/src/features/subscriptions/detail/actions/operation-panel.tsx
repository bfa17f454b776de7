import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { api, type Schemas } from '../../../../api/client';
import { Button, Loaded, Notice, Progress } from '../../../../components';
import { formatCount, plural } from '../../../../lib/format';
import { usePanel } from '../../../events/event-name';
import { nounsOf } from '../../kinds';
import { REFRESH_MS, useRefresh, useSubscription } from '../use-subscription';

type Operation = Schemas['OperationView'];

const FIRST_POLL_MS = 200;
const EVENTS = { done: 'completed' };
/** Without a unit, an operation counts jobs or deliveries. */
const WORDS: Record<Operation['type'], { unit?: string; done: string }> = {
  resend: EVENTS,
  retry: EVENTS,
  delete: { done: 'deleted' },
  seek: { unit: 'partition', done: 'moved' },
  purge: { unit: 'partition', done: 'emptied' },
  flush: { unit: 'partition', done: 'written' },
};

function Patience({ type }: Pick<Operation, 'type'>) {
  const { status, kind } = useSubscription();
  if (WORDS[type] !== EVENTS) return null;
  if (status !== 'active') return `They wait while the subscription is ${status}.`;
  if (kind === 'queue') return 'The jobs are waiting for workers.';
  return type !== 'retry' && 'A delivery that fails again follows the retry schedule.';
}

function Outcome({ operation }: { operation: Operation }) {
  const { type, status, total, delivered, failed } = operation;
  const [, close] = usePanel('operation');
  const hide = (
    <Button small onClick={close}>
      Hide
    </Button>
  );
  const { one, many } = nounsOf(useSubscription().kind);
  const { unit, done } = WORDS[type];
  // A seek can also skip events, so it is not always a replay.
  const name = type === 'seek' ? 'move' : type === 'delete' ? 'deletion' : type;
  const failures = failed > 0 ? `, ${formatCount(failed)} failed` : '';
  const figures = `${formatCount(delivered)} of ${unit ? plural(total, unit) : plural(total, one, many)} ${done}${failures}.`;
  if (status === 'done')
    return (
      <Notice tone={failed > 0 ? 'warn' : 'good'} title={`The ${name} is done.`} action={hide}>
        {total === 0 ? 'Nothing was left to do.' : figures}
      </Notice>
    );
  return (
    <Notice title={`The ${name} is running.`} action={hide}>
      <Progress label={figures} value={delivered + failed} max={total} />
      <span className="small">
        It continues if you leave this page. <Patience type={type} />
      </span>
    </Notice>
  );
}

/** The progress of a retry, deletion, seek, purge or flush. */
export function OperationPanel({ id }: { id: string }) {
  const { uid } = useSubscription();
  const refresh = useRefresh();
  const query = useQuery({
    queryKey: ['operations', id],
    queryFn: async ({ signal }) => {
      const operation = await api('GET', '/v1/operations/{id}', { params: { id }, signal });
      if (operation.status === 'done') refresh();
      return operation;
    },
    // Most operations end within a second, but a retry can take days.
    refetchInterval: ({ state }) =>
      state.data?.status === 'running' &&
      Math.min(REFRESH_MS, FIRST_POLL_MS * state.dataUpdateCount),
  });
  const ref = useRef<HTMLDivElement>(null);
  // The button that started the operation may be far below, or gone with its row.
  useEffect(() => ref.current?.focus(), []);
  return (
    <div ref={ref} tabIndex={-1} className="operation stack">
      <Loaded query={query} what="the operation">
        {(operation) =>
          operation.subscriptionUid === uid ? (
            <Outcome operation={operation} />
          ) : (
            <Notice>The operation in this URL belongs to another subscription.</Notice>
          )
        }
      </Loaded>
    </div>
  );
}
