import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { hasStatus } from '../../api/client';
import { Button, Empty, ListChanged, Loaded, Pager, Panel, SearchField } from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useParam, useSetParams } from '../../hooks/use-param';
import { formatCount } from '../../lib/format';
import { GroupLines, StoppedNotice } from '../groups/group-lines';
import { HiddenContents } from '../session/needs-scope';
import { FateRow } from './fate-row';
import { isMatch, summaryOf } from './fate-words';
import { fateQuery, type EventPosition, type Fate, type SubscriptionFate } from './queries';
import { axisOf } from './time-axis';
import { AxisLabels, marksOf } from './track';

/** The subscriptions that do not want the event. With many tenants, they are nearly all. */
const FOLDS = [
  { match: 'filtered', total: 'filtered', label: 'filtered out' },
  { match: 'before-start', total: 'beforeStart', label: 'started later' },
  { match: 'other-tenant', total: 'otherTenant', label: 'of other tenants' },
] as const;

interface TimelineProps {
  latest: Fate;
  position: EventPosition;
  shows?: (row: SubscriptionFate) => boolean;
}

/** New attempts would move the rows below them, so the reader decides when they appear. */
function Timeline({ latest, position, shows = () => true }: TimelineProps) {
  const [fate, show] = useState(latest);
  const rows = fate.data.filter(shows);
  const times = rows.flatMap(marksOf).map(({ at }) => at);
  const axis = axisOf(fate.storedAt, times);
  return (
    <div className="fate-timeline">
      {times.length > 0 && <AxisLabels axis={axis} />}
      <ul className="fate-list">
        {rows.map((row) => (
          <FateRow
            key={row.subscription.id}
            row={row}
            messageId={fate.messageId}
            position={position}
            axis={axis}
          />
        ))}
      </ul>
      <div className="list-notice">
        <ListChanged changed={latest.data !== fate.data} update={() => show(latest)} />
      </div>
    </div>
  );
}

function Unfolded({
  position,
  match,
}: {
  position: EventPosition;
  match: (typeof FOLDS)[number]['match'];
}) {
  const [cursor] = useParam('others');
  const fate = useQuery(fateQuery(position, { match, cursor }));
  return (
    <>
      <Loaded query={fate} what="the subscriptions">
        {(latest) => <Timeline key={cursor} latest={latest} position={position} />}
      </Loaded>
      <Pager param="others" nextCursor={fate.data?.nextCursor} />
    </>
  );
}

function NotMatched({ position, totals }: { position: EventPosition; totals: Fate['totals'] }) {
  const [opened] = useParam('match');
  const [cursor] = useParam('cursor');
  const setParams = useSetParams();
  return FOLDS.filter(({ total }) => totals[total] > 0).map(({ match, total, label }) => {
    const isOpen = match === opened;
    return (
      <div key={match} className="fate-fold">
        <Button
          small
          variant="quiet"
          icon={isOpen ? 'down' : 'right'}
          aria-expanded={isOpen}
          onClick={() =>
            setParams({ match: isOpen ? undefined : match, others: undefined, cursor })
          }
        >
          {formatCount(totals[total])} {label}
        </Button>
        {isOpen && <Unfolded position={position} match={match} />}
      </div>
    );
  });
}

/** The consumer groups that are stopped at an event. `FatePanel` reports a request that fails. */
export function StoppedGroups({ position }: { position: EventPosition }) {
  const { data } = useQuery(fateQuery(position, {}));
  return <StoppedNotice lines={data?.groups ?? []} position={position} />;
}

/** What became of an event in each subscription. Those that do not want it are folded away. */
export function FatePanel({ position }: { position: EventPosition }) {
  const [cursor] = useParam('cursor');
  const subscription = useDebounced(useParam('subscription')[0]);
  const view = { subscription, cursor };
  const fate = useQuery(fateQuery(position, view));
  if (hasStatus(fate.error, 404))
    return (
      <Panel title="Deliveries">
        <Empty title="There is no event at this position.">
          Check the topic, partition and offset. A tenant's key sees only its own events, until they
          expire.
        </Empty>
      </Panel>
    );
  return (
    <Panel
      title="Deliveries"
      description={fate.data && summaryOf(fate.data)}
      actions={<SearchField label="Subscription id" param="subscription" />}
    >
      <Loaded query={fate} what="the event's deliveries">
        {(latest) =>
          subscription && latest.data.length === 0 ? (
            <Empty title="No subscription of this topic has this id." />
          ) : (
            <Timeline
              key={JSON.stringify([position, view])}
              latest={latest}
              position={position}
              shows={subscription ? undefined : isMatch}
            />
          )
        }
      </Loaded>
      <GroupLines lines={fate.data?.groups ?? []} position={position} />
      <HiddenContents />
      {/* Millrace lists the matches first. */}
      <Pager nextCursor={fate.data?.data.every(isMatch) ? fate.data.nextCursor : null} />
      {fate.data && !subscription && <NotMatched position={position} totals={fate.data.totals} />}
    </Panel>
  );
}
