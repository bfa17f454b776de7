import { api, type Schemas } from '../../../../api/client';
import { Button, Empty, Failure, Panel, Time, type Column } from '../../../../components';
import { useParam, useSetParams } from '../../../../hooks/use-param';
import { plural } from '../../../../lib/format';
import { OfflineNotice } from '../../../cluster/notices';
import { useOperation } from '../actions/use-operation';
import { EventName } from '../event-name';
import { FaultCell } from '../fault';
import { lagOf } from '../totals';
import { useSubscription } from '../use-subscription';
import { List, useList } from './list';
import { WaitingDialog } from './waiting-dialog';

type Waiting = Schemas['WaitingEventView'];

const keyOf = ({ partition, offset, messageId }: Waiting) => `${partition}.${offset}.${messageId}`;

function NextAttempt({ event }: { event: Waiting }) {
  const { status, kind } = useSubscription();
  if (status !== 'active') return `None while ${status}`;
  if (event.waitsFor) return 'After an earlier event of its key';
  if (event.nextAttemptAt) return <Time value={event.nextAttemptAt} relative />;
  return kind === 'queue' ? 'Ready or leased' : 'Being sent';
}

/** The events that wait for another attempt. */
export function WaitingTab() {
  const { id, status, kind } = useSubscription();
  const list = useList(
    ['waiting'],
    (request) => api('GET', '/v1/subscriptions/{id}/waiting', request),
    keyOf,
  );
  const retry = useOperation((messageIds?: string[]) =>
    api('POST', '/v1/subscriptions/{id}/retry-now', { params: { id }, body: { messageIds } }),
  );
  const [opened] = useParam('event');
  const setParams = useSetParams();
  const open = (event?: string) => setParams({ event, cursor: list.cursor });
  const retryButton = (label: string, disabled: boolean, messageIds?: string[]) =>
    status === 'active' && (
      <Button disabled={disabled} busy={retry.busy} onClick={() => retry.start(messageIds)}>
        {label}
      </Button>
    );
  const columns: Column<Waiting>[] = [
    { header: 'Event', cell: (event) => <EventName event={event} /> },
    { header: 'Last error', cell: ({ error }) => error && <FaultCell fault={error} /> },
    { header: 'Attempts', numeric: true, cell: ({ attempts }) => attempts },
    {
      header: 'Next attempt',
      cell: (event) => (list.isGone(event) ? 'Has left this page' : <NextAttempt event={event} />),
    },
    {
      header: 'Actions',
      hideHeader: true,
      cell: (event) => (
        <div className="row">
          <Button onClick={() => open(keyOf(event))}>Inspect</Button>
          {retryButton('Retry now', list.isGone(event), [event.messageId])}
        </div>
      ),
    },
  ];
  const inTopic = list.query.data ? lagOf(list.query.data) : 0;
  // A tenant's key is not told what the topic holds.
  const isIdle =
    list.rows.length + inTopic === 0 && (!list.query.data || 'partitions' in list.query.data);
  return (
    <Panel
      title="Waiting events"
      description={`Events that wait for their next attempt, or behind an earlier event of their key.${kind === 'queue' ? ' Retrying all leaves delayed messages that have never failed alone.' : ''}`}
      actions={retryButton('Retry all now', isIdle)}
    >
      <Failure error={retry.error} title="Could not start the retry." />
      <List
        list={list}
        label="Waiting events"
        columns={columns}
        empty={
          <Empty title="No event waits for a retry.">
            An event appears here after a failed attempt.
          </Empty>
        }
      />
      <OfflineNotice partitions={list.query.data?.offlinePartitions} />
      {inTopic > 0 && (
        <p className="muted">
          The topic holds up to {plural(inTopic, 'more event')} for this subscription.
        </p>
      )}
      {opened && list.query.data && (
        <WaitingDialog
          event={list.rows.find((event) => keyOf(event) === opened)}
          onClose={() => open()}
        />
      )}
    </Panel>
  );
}
