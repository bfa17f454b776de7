import { useQuery } from '@tanstack/react-query';
import { Link, Navigate } from '@tanstack/react-router';
import { reading } from '../../../../api/client';
import { Badge, Empty, Failure, Panel, Tabs, Time } from '../../../../components';
import { useParam } from '../../../../hooks/use-param';
import { formatCount } from '../../../../lib/format';
import { STATES } from '../../../events/delivery-words';
import { useSession } from '../../../session/session';
import { ScheduledEvents } from '../../../topics/scheduled-view';
import { nounsOf } from '../../kinds';
import { COUNTED, countText } from '../totals';
import { REFRESH_MS, useStats, useSubscription } from '../use-subscription';
import { RecordList, type State } from './record-list';

/** Of expired events only the offsets remain, which the tab of gaps shows. */
const LISTED = Object.keys(STATES).filter(
  (state) => state !== 'unknown' && state !== 'expired',
) as State[];

/** All but `completed` come from the stats, like the other figures of the page, so that they agree. */
function useCounts() {
  const { id, uid, status } = useSubscription();
  const { data: stats } = useStats();
  const { data, error } = useQuery({
    queryKey: ['delivery', uid, 'counts'],
    queryFn: reading('/v1/subscriptions/{id}/counts', { params: { id } }),
    enabled: status !== 'broken',
    refetchInterval: REFRESH_MS,
  });
  const counts: Partial<Record<State, string>> = {
    completed: data && `≈ ${formatCount(data.completed)}`,
  };
  if (stats && 'dead' in stats)
    for (const state of COUNTED) counts[state] = countText(stats, state);
  return { counts, since: data?.completedSince, error };
}

function Records() {
  const { id, kind, topic } = useSubscription();
  const { readsTopic, subscriptions } = useSession();
  const { many } = nounsOf(kind);
  const [view] = useParam('state');
  const state = LISTED.find((each) => each === view);
  const { counts, since, error } = useCounts();
  // The counts ignore the filters, and would contradict the list.
  const isFiltered = [
    useParam('group'),
    useParam('type'),
    useParam('tenant'),
    useParam('key'),
  ].some(([value]) => value);
  const tab = (label: string, name?: string, count?: string) => (
    <Link
      key={label}
      to={`/subscriptions/$id/${many}`}
      params={{ id }}
      search={(old: object) => ({ ...old, state: name, cursor: undefined })}
      activeOptions={{ explicitUndefined: true }}
      aria-current={name === view ? 'page' : undefined}
      resetScroll={false}
    >
      {label} {count && !isFiltered && <Badge>{count}</Badge>}
    </Link>
  );
  return (
    <Panel>
      <Tabs label={`States of the ${many}`}>
        {tab('All')}
        {LISTED.filter((each) => kind === 'queue' || each !== 'cancelled').map((each) =>
          tab(STATES[each][0], each, counts[each]),
        )}
        {kind === 'queue' && readsTopic(topic) && !subscriptions && tab('Scheduled', 'scheduled')}
      </Tabs>
      <Failure error={error} title={`Could not count the completed ${many}.`} />
      {state === 'completed' && since && !isFiltered && (
        <p className="muted small">
          The count is approximate, and begins at <Time value={since} />. The list can have older{' '}
          {many}.
        </p>
      )}
      {state === 'expired' && (
        <p className="muted small">
          Events that the topic no longer has are not listed.{' '}
          <Link to="/subscriptions/$id/gaps" params={{ id }}>
            Gaps
          </Link>{' '}
          has their offsets.
        </p>
      )}
      {view === 'scheduled' ? (
        <>
          <p className="muted small">
            These events of {topic} become jobs when they are due, if they match the queue.
          </p>
          <ScheduledEvents topic={topic} empty={<Empty title="No event is scheduled." />} />
        </>
      ) : (
        <RecordList key={state} state={state} />
      )}
    </Panel>
  );
}

/** A queue's jobs or a webhook's deliveries, by state. Other kinds have neither. */
export function RecordsTab() {
  const { id, kind } = useSubscription();
  if (kind === 'queue' || kind === 'webhook') return <Records />;
  return <Navigate replace to="/subscriptions/$id" params={{ id }} />;
}
