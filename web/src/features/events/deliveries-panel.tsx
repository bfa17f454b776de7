import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { hasStatus } from '../../api/client';
import { Button, Empty, ListNotice, Loaded, Pager, Panel, SearchField } from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useParam, useSetParams } from '../../hooks/use-param';
import { formatCount } from '../../lib/format';
import { GroupLines, oneRowEach, StoppedNotice } from '../groups/group-lines';
import { HiddenContents } from '../session/needs-scope';
import { DeliveryRow } from './delivery-row';
import { isMatch, summaryOf } from './delivery-words';
import {
  deliveriesQuery,
  type EventPosition,
  type EventDeliveries,
  type EventDelivery,
} from './queries';
import { axisOf } from './time-axis';
import { AxisLabels, marksOf } from './track';

/** The subscriptions that do not want the event. With many tenants, they are nearly all. */
const FOLDS = [
  { match: 'filtered', total: 'filtered', label: 'filtered out' },
  { match: 'before-start', total: 'beforeStart', label: 'started later' },
  { match: 'other-tenant', total: 'otherTenant', label: 'of other tenants' },
] as const;

interface TimelineProps {
  latest: EventDeliveries;
  position: EventPosition;
  shows?: (row: EventDelivery) => boolean;
}

/** New attempts would move the rows below them, so the reader decides when they appear. */
function Timeline({ latest, position, shows = () => true }: TimelineProps) {
  const [deliveries, show] = useState(latest);
  const rows = deliveries.data.filter(shows);
  const times = rows.flatMap(marksOf).map(({ at }) => at);
  const axis = axisOf(deliveries.storedAt, times);
  return (
    <div className="delivery-timeline">
      {times.length > 0 && <AxisLabels axis={axis} />}
      <ul className="delivery-list">
        {rows.map((row) => (
          <DeliveryRow
            key={row.subscription.id}
            row={row}
            messageId={deliveries.messageId}
            position={position}
            axis={axis}
          />
        ))}
      </ul>
      <ListNotice changed={latest.data !== deliveries.data} update={() => show(latest)} />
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
  const deliveries = useQuery(deliveriesQuery(position, { match, cursor }));
  return (
    <>
      <Loaded query={deliveries} what="the subscriptions">
        {(latest) => <Timeline key={cursor} latest={latest} position={position} />}
      </Loaded>
      <Pager param="others" nextCursor={deliveries.data?.nextCursor} />
    </>
  );
}

function NotMatched({
  position,
  totals,
}: {
  position: EventPosition;
  totals: EventDeliveries['totals'];
}) {
  const [opened] = useParam('match');
  const [cursor] = useParam('cursor');
  const setParams = useSetParams();
  return FOLDS.filter(({ total }) => totals[total] > 0).map(({ match, total, label }) => {
    const isOpen = match === opened;
    return (
      <div key={match} className="delivery-fold">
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

/** The consumer groups that are stopped at an event. `DeliveriesPanel` reports a request that fails. */
export function StoppedGroups({ position }: { position: EventPosition }) {
  const { data } = useQuery(deliveriesQuery(position, {}));
  return <StoppedNotice lines={data?.groups ?? []} position={position} />;
}

/** What became of an event in each subscription. Those that do not want it are folded away. */
export function DeliveriesPanel({ position }: { position: EventPosition }) {
  const [cursor] = useParam('cursor');
  const subscription = useDebounced(useParam('subscription')[0]);
  const view = { subscription, cursor };
  const deliveries = useQuery(deliveriesQuery(position, view));
  if (hasStatus(deliveries.error, 404))
    return (
      <Panel title="Deliveries">
        <Empty title="There is no event at this position.">
          Check the topic, partition and offset. A tenant's key sees only its own events, until they
          expire.
        </Empty>
      </Panel>
    );
  const { lines, hasRow } = oneRowEach(deliveries.data?.groups ?? [], deliveries.data?.data ?? []);
  return (
    <Panel
      title="Deliveries"
      description={deliveries.data && summaryOf(deliveries.data)}
      actions={<SearchField label="Subscription id" param="subscription" />}
    >
      <Loaded query={deliveries} what="the event's deliveries">
        {(latest) =>
          subscription && latest.data.length === 0 ? (
            <Empty title="No subscription of this topic has this id." />
          ) : (
            <Timeline
              key={JSON.stringify([position, view])}
              latest={latest}
              position={position}
              shows={subscription ? undefined : (row) => isMatch(row) && hasRow(row)}
            />
          )
        }
      </Loaded>
      <GroupLines lines={lines} position={position} />
      <HiddenContents />
      {/* Millrace lists the matches first. */}
      <Pager
        nextCursor={deliveries.data?.data.every(isMatch) ? deliveries.data.nextCursor : null}
      />
      {deliveries.data && !subscription && (
        <NotMatched position={position} totals={deliveries.data.totals} />
      )}
    </Panel>
  );
}
