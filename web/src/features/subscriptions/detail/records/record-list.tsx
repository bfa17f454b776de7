import { api } from '../../../../api/client';
import { Button, DialogButton, Empty, Notice, SearchField } from '../../../../components';
import { useDebounced } from '../../../../hooks/use-debounced';
import { useParam } from '../../../../hooks/use-param';
import { positionText, readPlace, usePanel } from '../../../events/event-name';
import { EventPanel } from '../../../events/event-panel';
import { HiddenContents } from '../../../session/needs-scope';
import { useSession } from '../../../session/session';
import { RecordSummary, type WorkRecord } from '../../deliveries/record';
import { nounsOf } from '../../kinds';
import { LetterPanel } from '../dead-letters/letter-panel';
import { RetryDialog } from '../dead-letters/retry-dialog';
import { List, useList } from '../lists/list';
import { useSubscription } from '../use-subscription';
import { DeadActions, RowActions, RunNow } from './actions';
import { columnsFor } from './columns';
import { useSelection } from './use-selection';

/** A state that has a list. */
export type State = Exclude<WorkRecord['state'], 'unknown'>;

/** The job or the dead delivery that the URL names. It may have left the list. */
function Opened({ rows }: { rows: readonly WorkRecord[] }) {
  const { id, topic } = useSubscription();
  const [letter, closeLetter] = usePanel('letter');
  const [opened, close] = usePanel('event');
  if (letter) return <LetterPanel key={letter} id={letter} onClose={closeLetter} />;
  const place = readPlace(opened);
  if (!place) return null;
  const job = rows.find((each) => positionText(each) === opened);
  return (
    <EventPanel
      key={opened}
      position={{ ...place, topic }}
      known={job && { type: job.type!, eventId: job.eventId!, messageId: job.id }}
      subscription={id}
      onClose={close}
    >
      {job && <RecordSummary record={job} />}
    </EventPanel>
  );
}

const useTyped = (param: string) => useDebounced(useParam(param)[0]);

function useRecords(state?: State) {
  const { kind } = useSubscription();
  const only = { state, group: useParam('group')[0], type: useTyped('type') };
  const ofJobs = { tenant: useTyped('tenant'), key: useTyped('key') };
  const list = useList<WorkRecord, unknown>(
    ['records', only, ofJobs],
    ({ query, ...call }) =>
      kind === 'queue'
        ? api('GET', '/v1/queues/{id}/jobs', { ...call, query: { ...query, ...only, ...ofJobs } })
        : api('GET', '/v1/subscriptions/{id}/deliveries', {
            ...call,
            query: { ...query, ...only },
          }),
    // After a replay, one event can be dead twice. Only these lists have both rows.
    (row) =>
      [row.topic, positionText(row), (state === 'dead' || only.group) && row.finishedAt].join(),
  );
  // Running ones change too quickly to be held.
  if (state === 'running' && list.changed) list.update();
  return { list, isSearch: Boolean(only.type ?? ofJobs.tenant ?? ofJobs.key) };
}

function Filters() {
  const { kind } = useSubscription();
  const [group, setGroup] = useParam('group');
  return (
    <>
      <SearchField label="Type" param="type" placeholder="Exact type" />
      {kind === 'queue' && (
        <>
          <SearchField label="Tenant" param="tenant" placeholder="Exact tenant" />
          <SearchField label="Key" param="key" placeholder="Exact key" />
        </>
      )}
      {group && (
        <Button icon="close" onClick={() => setGroup()}>
          One failure group
        </Button>
      )}
    </>
  );
}

/** Acts on all pages of a state, or of a failure group in it. */
function ActionsForAll({ state, group }: { state?: State; group?: string }) {
  const { kind } = useSubscription();
  const { can } = useSession();
  const which = group ? 'the group' : 'all';
  // A retry also makes a webhook probe at once, for those that wait behind its breaker.
  if (state === 'retrying' || (state === 'waiting' && kind === 'webhook'))
    return <RunNow label={`Retry ${which} now`} group={group} />;
  if (state !== 'dead') return null;
  return (
    <div className="row">
      {!group && can('readOutcomes') && (
        <DialogButton small dialog={(close) => <RetryDialog byFilter onClose={close} />}>
          Retry by filter
        </DialogButton>
      )}
      <DeadActions which={which} group={group} />
    </div>
  );
}

/** The jobs or deliveries of one state, or of all. */
export function RecordList({ state }: { state?: State }) {
  const { one, many, One, Many } = nounsOf(useSubscription().kind);
  const [group] = useParam('group');
  const { list, isSearch } = useRecords(state);
  const present = list.rows.filter((row) => !list.isGone(row));
  const selection = useSelection(present, list.rowKey);
  const operates = useSession().can('operate');
  const hasActions = operates && list.rows.length > 0;
  const columns = columnsFor(One, list.rows, state);
  if (operates && state === 'dead') columns.unshift(selection.column);
  // In the list of all, new rows soon push the shown ones to later pages, so their states age.
  if (operates && state)
    columns.push({
      header: 'Actions',
      hideHeader: true,
      cell: (row) => (list.isGone(row) ? 'No longer on this page' : <RowActions record={row} />),
    });
  const such = isSearch || group ? 'such ' : '';
  return (
    <>
      <div className="toolbar record-filters">
        <Filters />
        {/* They ignore a search, and would reach hidden rows. */}
        {hasActions && !isSearch && <ActionsForAll state={state} group={group} />}
        {operates && state === 'delayed' && present.length > 0 && (
          <RunNow label="Run this page now" ids={present.map(({ id }) => id)} />
        )}
      </div>
      {state === 'dead' && hasActions && selection.bar}
      {list.query.data?.isPartial && (
        <Notice>Some {many} could not be read, and may be missing.</Notice>
      )}
      <HiddenContents />
      <List
        list={list}
        label={Many}
        columns={columns}
        empty={
          <Empty title={state ? `No ${such}${one} is ${state}.` : `There are no ${such}${many}.`} />
        }
      />
      <Opened rows={present} />
    </>
  );
}
