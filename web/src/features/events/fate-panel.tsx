import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { hasStatus } from '../../api/client';
import {
  Empty,
  ListChanged,
  Loaded,
  Pager,
  Panel,
  SearchField,
  SelectField,
} from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useSetParams } from '../../hooks/use-param';
import { FateRow } from './fate-row';
import { summaryOf } from './fate-words';
import { fateQuery, type Fate, type FateView, type EventPosition } from './queries';
import { axisOf } from './time-axis';
import { AxisLabels, marksOf } from './track';

/** New attempts would move the rows below them, so the reader decides when they appear. */
function Timeline({ latest, position }: { latest: Fate; position: EventPosition }) {
  const [fate, show] = useState(latest);
  const times = fate.data.flatMap(marksOf).map(({ at }) => at);
  const axis = axisOf(fate.storedAt, times);
  return (
    <>
      <div className="fate-summary spread">
        <strong>{summaryOf(fate)}</strong>
        <ListChanged changed={latest.data !== fate.data} update={() => show(latest)} />
      </div>
      {fate.data.length > 0 ? (
        <div>
          {times.length > 0 && <AxisLabels axis={axis} />}
          <ul className="fate-list">
            {fate.data.map((row) => (
              <FateRow
                key={row.subscription.id}
                row={row}
                fate={fate}
                position={position}
                axis={axis}
              />
            ))}
          </ul>
        </div>
      ) : (
        fate.totals.subscriptions > 0 && (
          <Empty title="No subscription fits this selection.">
            Enter a whole id, or show all subscriptions.
          </Empty>
        )
      )}
    </>
  );
}

/** What became of an event in each subscription. */
export function FatePanel({ position, view: typed }: { position: EventPosition; view: FateView }) {
  const setParams = useSetParams();
  const view = { ...typed, subscription: useDebounced(typed.subscription) };
  const fate = useQuery(fateQuery(position, view));
  if (hasStatus(fate.error, 404))
    return (
      <Panel title="Fate">
        <Empty title="There is no event at this position.">
          Check the topic, partition and offset. A tenant's key sees only its own events, until they
          expire.
        </Empty>
      </Panel>
    );
  return (
    <Panel title="Fate" description="What became of the event in each subscription of its topic.">
      <div className="toolbar">
        <SelectField
          label="Show"
          value={view.match ?? ''}
          onChange={(match) => setParams({ match })}
          options={{
            '': 'All subscriptions',
            matched: 'Matched',
            'before-start': 'Started later',
            filtered: 'Filtered out',
            'other-tenant': 'Other tenants',
          }}
        />
        <SearchField label="Subscription id" param="subscription" />
      </div>
      <Loaded query={fate} what="the event's fate">
        {(latest) => <Timeline key={JSON.stringify(view)} latest={latest} position={position} />}
      </Loaded>
      <Pager nextCursor={fate.data?.nextCursor} />
    </Panel>
  );
}
