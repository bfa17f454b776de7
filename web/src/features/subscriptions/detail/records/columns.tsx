import { Time, type Column } from '../../../../components';
import { compactJson } from '../../../../lib/json';
import { meaningOf } from '../../../events/delivery-words';
import { keyTextOf } from '../../../events/event-key';
import { EventName, PanelLink, positionText } from '../../../events/event-name';
import { payloadTextOf } from '../../../events/record-text';
import { durationOf, StateChip, type WorkRecord } from '../../deliveries/record';
import { FaultCell } from '../fault';
import { useSubscription } from '../use-subscription';

/** Whether it is dead, and can still be retried or deleted. */
export const isKeptDead = ({ state, reason }: WorkRecord): boolean =>
  state === 'dead' && reason !== 'removed';

const excerpt = (value: unknown) =>
  value !== undefined && <span className="mono">{compactJson(value)?.slice(0, 200)}</span>;

function dataOf({ data, data_base64 }: WorkRecord) {
  const text = typeof data === 'string' ? data : payloadTextOf({ data_base64 });
  return text ? <span className="mono">{text.slice(0, 200)}</span> : excerpt(data);
}

const short = (text?: string | null) =>
  text && (
    <span className="record-label truncate" title={text}>
      {text}
    </span>
  );

const ago = (at: string | null) => at && <Time relative value={at} />;

const progressOf = ({ progress }: WorkRecord) =>
  typeof progress === 'number' && progress >= 0 && progress <= 100 ? (
    <>
      {progress}{' '}
      <progress className="job-progress" aria-label="Progress" max={100} value={progress} />
    </>
  ) : (
    excerpt(progress)
  );

/** The reason and the error stand below the name, because a column would cut them off. */
function Title({ record }: { record: WorkRecord }) {
  const { id, kind, topic, topics } = useSubscription();
  const place = positionText(record);
  const panel =
    kind === 'queue'
      ? { param: 'event', value: place }
      : { param: 'delivery', value: `${place}.${id}~${topics ? record.topic : ''}~${record.id}` };
  const meaning = meaningOf(record);
  return (
    <>
      <div className="record-title">
        <PanelLink
          {...(isKeptDead(record)
            ? { param: 'letter', value: `${record.id}~${positionText(record)}` }
            : panel)}
        >
          <EventName type={record.type || null} id={record.eventId} topic={record.topic ?? topic} />
        </PanelLink>
      </div>
      {meaning && <div className="failure-message muted">{meaning}</div>}
      {record.error && (
        <div className="failure-message record-error">
          <FaultCell fault={record.error} />
        </div>
      )}
    </>
  );
}

/** `lists` limits a column to some lists, because all columns together do not fit. */
const COLUMNS: (Column<WorkRecord> & { lists?: string[] })[] = [
  { header: 'State', lists: ['all'], cell: ({ state }) => <StateChip state={state} /> },
  { header: 'Data', wide: true, secondary: true, cell: dataOf },
  { header: 'Tenant', secondary: true, cell: ({ tenant }) => short(tenant) },
  {
    header: 'Key',
    lists: ['waiting', 'delayed', 'retrying', 'skipped'],
    secondary: true,
    cell: (each) => short(keyTextOf(each)),
  },
  { header: 'Progress', lists: ['running'], wide: true, cell: progressOf },
  {
    header: 'Result',
    lists: ['completed'],
    wide: true,
    cell: (each) => each.resultError ?? excerpt(each.result),
  },
  { header: 'Attempts', numeric: true, secondary: true, cell: ({ attempts }) => attempts },
  { header: 'Worker', lists: ['running'], secondary: true, cell: ({ debug }) => debug?.worker },
  {
    header: 'Created',
    lists: ['all', 'waiting', 'delayed', 'cancelled', 'skipped'],
    secondary: true,
    cell: ({ createdAt }) => ago(createdAt),
  },
  { header: 'Started', lists: ['running'], cell: ({ startedAt }) => ago(startedAt) },
  {
    header: 'Next attempt',
    lists: ['waiting', 'delayed', 'retrying'],
    cell: ({ nextAttemptAt: at }) => at && <Time relative planned value={at} />,
  },
  { header: 'Ended', cell: ({ finishedAt }) => ago(finishedAt) },
  { header: 'Duration', numeric: true, cell: durationOf },
];

/** The columns of a state's list in which one of its rows has something to show. */
export const columnsFor = (
  noun: string,
  rows: readonly WorkRecord[],
  state = 'all',
): Column<WorkRecord>[] => [
  { header: noun, wide: true, cell: (record) => <Title record={record} /> },
  ...COLUMNS.filter(
    ({ lists, cell }) => (lists?.includes(state) ?? true) && rows.map(cell).some(Boolean),
  ),
];
