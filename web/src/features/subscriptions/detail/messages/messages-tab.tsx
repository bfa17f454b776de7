import { Link } from '@tanstack/react-router';
import { api } from '../../../../api/client';
import {
  Badge,
  Button,
  DialogButton,
  Empty,
  Failure,
  Panel,
  SearchField,
  Tabs,
} from '../../../../components';
import { useParam } from '../../../../hooks/use-param';
import { formatCount } from '../../../../lib/format';
import { CancelMessage } from '../../../events/cancel-button';
import { placeText, readPlace, usePanel } from '../../../events/event-name';
import { EventPanel } from '../../../events/event-panel';
import { useSession } from '../../../session/session';
import { ScheduledEvents } from '../../../topics/scheduled-view';
import { formatUndelivered } from '../../undelivered';
import { retryNow, useOperation } from '../actions/use-operation';
import { DeleteLettersDialog } from '../dead-letters/delete-letters-dialog';
import { LetterPanel } from '../dead-letters/letter-panel';
import { RetryDialog } from '../dead-letters/retry-dialog';
import { List, useList } from '../lists/list';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';
import { columnsFor, RunAgain, type Message } from './message-columns';

type State = Exclude<Message['state'], 'unknown'>;

const VIEWS = {
  waiting: 'Waiting',
  running: 'Running',
  delayed: 'Delayed',
  retrying: 'Retrying',
  dead: 'Dead',
  completed: 'Completed',
  cancelled: 'Cancelled',
  skipped: 'Skipped',
  scheduled: 'Scheduled',
};

function countsOf(stats?: SubscriptionStats): Record<string, string> {
  if (!stats || !('backlog' in stats)) return {};
  const { waiting: events, running, delayed, retrying, unread, isCaughtUp, undelivered } = stats;
  const hasReadAll = isCaughtUp ?? unread === 0;
  return {
    waiting: hasReadAll ? formatCount(events) : formatUndelivered({ ...undelivered, events }),
    running: formatCount(running),
    delayed: formatCount(delayed),
    retrying: formatCount(retrying),
    dead: formatCount(stats.dead),
  };
}

/** The message that the URL names. It may have left the list. */
function Opened({ rows }: { rows: readonly Message[] }) {
  const { id, topic } = useSubscription();
  const [letter, closeLetter] = usePanel('letter');
  const [opened, close] = usePanel('event');
  if (letter) return <LetterPanel key={letter} id={letter} onClose={closeLetter} />;
  const place = readPlace(opened?.split('~')[0]);
  if (!place) return null;
  const row = rows.find((each) => placeText(each) === placeText(place));
  const known = row && { ...row, messageId: row.id };
  return (
    <EventPanel
      key={opened}
      position={{ ...place, topic }}
      known={known}
      subscription={id}
      onClose={close}
    />
  );
}

function Messages({ state }: { state: State }) {
  const { id, status } = useSubscription();
  const { can } = useSession();
  const only = {
    type: useParam('type')[0],
    tenant: useParam('tenant')[0],
    key: useParam('key')[0],
  };
  const isFiltered = Object.values(only).some(Boolean);
  const list = useList(
    ['messages', state, only],
    ({ query, ...call }) =>
      api('GET', '/v1/queues/{id}/jobs', { ...call, query: { ...query, ...only, state } }),
    // After a replay, a job can be dead twice.
    (each: Message) => `${placeText(each)} ${state === 'dead' && each.finishedAt}`,
  );
  // Running messages change too quickly to be held.
  if (state === 'running' && list.changed) list.update();
  const retry = useOperation((messageIds?: string[]) => retryNow(id, { ids: messageIds }));
  const runNow = (label: string, messageIds?: string[]) =>
    status === 'active' && (
      <Button small busy={retry.busy} onClick={() => retry.start(messageIds)}>
        {label}
      </Button>
    );
  const letterActions = (ids?: string[]) => (
    <>
      <DialogButton small dialog={(close) => <RetryDialog ids={ids} onClose={close} />}>
        {ids ? 'Retry' : 'Retry all'}
      </DialogButton>
      <DialogButton
        small
        dialog={(close) => (
          <DeleteLettersDialog {...(ids ? { ids } : { all: true })} onClose={close} />
        )}
      >
        {ids ? 'Delete' : 'Delete all'}
      </DialogButton>
    </>
  );
  const actions = (message: Message) =>
    list.isGone(message) ? (
      'Has left this page'
    ) : ['completed', 'cancelled', 'skipped'].includes(state) ? (
      message.reason !== 'superseded' && <RunAgain message={message} />
    ) : (
      <div className="failure-actions">
        {(state === 'delayed' || state === 'retrying') && runNow('Run now', [message.id])}
        {state === 'dead'
          ? letterActions([message.id])
          : can('consume') && <CancelMessage queue={id} message={message} />}
      </div>
    );
  const columns = columnsFor(list.rows);
  columns.push({ header: 'Actions', hideHeader: true, cell: actions });
  const shown = list.rows.filter((each) => !list.isGone(each)).map((each) => each.id);
  // Actions for all messages ignore the filters, and would reach hidden ones.
  const showsAll = !isFiltered && list.rows.length > 0;
  return (
    <>
      <div className="toolbar">
        <SearchField label="Type" param="type" placeholder="Exact type" />
        <SearchField label="Tenant" param="tenant" placeholder="Exact tenant" />
        <SearchField label="Key" param="key" placeholder="Exact key" />
        {showsAll && state === 'retrying' && runNow('Run all now')}
        {state === 'delayed' && shown.length > 0 && runNow('Run this page now', shown)}
        {showsAll && state === 'dead' && letterActions()}
      </div>
      <Failure error={retry.error} title="Could not start the retry." />
      <List
        list={list}
        label="Messages"
        columns={columns}
        empty={<Empty title={`No ${isFiltered ? 'such ' : ''}message is ${state}.`} />}
      />
      <Opened rows={list.rows} />
    </>
  );
}

/** A queue's messages by state, and the scheduled events of its topic. */
export function MessagesTab() {
  const { id, topic } = useSubscription();
  const { readsTopic, subscriptions } = useSession();
  const [view = 'waiting'] = useParam('state');
  const counts = countsOf(useStats().data);
  const seesTopic = readsTopic(topic) && !subscriptions;
  const views = Object.entries(VIEWS).filter(([name]) => name !== 'scheduled' || seesTopic);
  return (
    <Panel>
      <Tabs label="States of the messages">
        {views.map(([state, label]) => (
          <Link
            key={state}
            to="/subscriptions/$id/messages"
            params={{ id }}
            search={(old: object) => ({ ...old, state, cursor: undefined })}
            aria-current={state === view ? 'page' : undefined}
            resetScroll={false}
          >
            {label} {counts[state] && <Badge>{counts[state]}</Badge>}
          </Link>
        ))}
      </Tabs>
      {view === 'scheduled' ? (
        <>
          <p className="muted small">
            These events of {topic} become messages at their time, if they match the queue.
          </p>
          <ScheduledEvents topic={topic} empty={<Empty title="No event is scheduled." />} />
        </>
      ) : (
        <Messages key={view} state={view as State} />
      )}
    </Panel>
  );
}
