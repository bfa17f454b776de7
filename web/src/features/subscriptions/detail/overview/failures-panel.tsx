import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { reading, type Schemas } from '../../../../api/client';
import {
  Button,
  DialogButton,
  Failure,
  Pager,
  Panel,
  Table,
  Time,
  type Column,
} from '../../../../components';
import { useParam } from '../../../../hooks/use-param';
import { formatCount } from '../../../../lib/format';
import { IfAble } from '../../../session/needs-scope';
import { useSession } from '../../../session/session';
import { nounsOf } from '../../kinds';
import { retryNow, useOperation } from '../actions/use-operation';
import { DeleteLettersDialog } from '../dead-letters/delete-letters-dialog';
import { RetryDialog } from '../dead-letters/retry-dialog';
import { FaultText } from '../fault';
import { useSubscription } from '../use-subscription';
import '../detail.css';

type Group = Schemas['FailureGroupView'];

/** Each request counts all failures of the subscription. */
const REFRESH_MS = 30_000;

/** A failure group's cause in words. Its pattern need not contain its status. */
export const causeOf = ({ pattern, status }: Group): string =>
  status === null || pattern.includes(String(status)) ? pattern : `${pattern} (status ${status})`;

function Cause(group: Group) {
  const { type, debug } = group;
  const { id, kind, topic, currentTopics = [topic] } = useSubscription();
  return (
    <>
      <Link
        to={`/subscriptions/$id/${nounsOf(kind).many}`}
        params={{ id }}
        search={{ group: group.id }}
      >
        {currentTopics.includes(type ?? '') ? 'Without a type' : type}
      </Link>
      <div className="failure-message">
        <FaultText code={group.code} message={causeOf(group)} />
      </div>
      {debug && <div className="failure-message muted">{debug.stack}</div>}
    </>
  );
}

/** Retries or deletes the records of one cause, in the subscription of the context. */
export function FailureActions(row: Group) {
  const { id: group, type, retrying, deadLetters } = row;
  const { id, status } = useSubscription();
  const retry = useOperation(() => retryNow(id, { group }));
  const letters = { small: true, disabled: deadLetters === 0 };
  return (
    <div className="failure-actions">
      <Button
        small
        disabled={!retrying || status !== 'active'}
        busy={retry.busy}
        onClick={() => retry.start()}
      >
        Retry now
      </Button>
      <DialogButton {...letters} dialog={(close) => <RetryDialog group={group} onClose={close} />}>
        Retry dead
      </DialogButton>
      <IfAble to="manage">
        <DialogButton
          {...letters}
          dialog={(close) => (
            <DeleteLettersDialog group={group} cause={`${type}: ${causeOf(row)}`} onClose={close} />
          )}
        >
          Delete
        </DialogButton>
      </IfAble>
      <Failure error={retry.error} title="Could not start the retry." />
    </div>
  );
}

const COLUMNS: Column<Group>[] = [
  { header: 'Type and cause', wide: true, cell: (group) => <Cause {...group} /> },
  { header: 'Retrying', numeric: true, cell: ({ retrying }) => formatCount(retrying) },
  { header: 'Dead', numeric: true, cell: ({ deadLetters }) => formatCount(deadLetters) },
  { header: 'First', cell: (group) => <Time value={group.firstFailedAt} /> },
  {
    header: 'Last',
    secondary: true,
    cell: (group) => <Time relative value={group.lastFailedAt} />,
  },
  { header: 'Actions', hideHeader: true, cell: (group) => <FailureActions {...group} /> },
];

/** The retries and dead letters by their cause. It is absent while there are none. */
export function FailuresPanel() {
  const { id, uid, kind } = useSubscription();
  const [cursor] = useParam('cursor');
  const { can } = useSession();
  const columns = COLUMNS.filter(({ header }) => header !== 'Actions' || can('operate'));
  const request = { params: { id }, query: { limit: 10, cursor } };
  const { data: page, error } = useQuery({
    queryKey: ['delivery', uid, 'failure-groups', cursor],
    queryFn: reading('/v1/subscriptions/{id}/failure-groups', request),
    refetchInterval: REFRESH_MS,
  });
  if (!page?.data.length && !cursor && !error) return null;
  return (
    <Panel
      title="Failures"
      description={`Retrying and dead ${nounsOf(kind).many} by their cause, the largest group first.`}
    >
      <Failure error={error} title="Could not load the failures." />
      {page && (
        <Table label="Failures" columns={columns} rows={page.data} rowKey={(row) => row.id} />
      )}
      <Pager nextCursor={page?.nextCursor} />
    </Panel>
  );
}
