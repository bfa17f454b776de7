import { useQuery } from '@tanstack/react-query';
import { getRouteApi, Link, useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import {
  Button,
  Chip,
  Empty,
  Form,
  Loaded,
  Notice,
  PageHeader,
  Pager,
  SearchInput,
  Time,
} from '../../components';
import { plural } from '../../lib/format';
import { HiddenContents, NeedsScope } from '../session/needs-scope';
import { OpenedEvent } from './event-panel';
import { timelineQuery, type Timeline } from './queries';
import { axisOf } from './time-axis';
import { TimelineRow, timesOf } from './timeline-row';
import { AxisLabels } from './track';
import './events.css';

const route = getRouteApi('/app/timelines');

function Tree({ timeline: { data, totals, ended } }: { timeline: Timeline }) {
  const { id, tenant, view } = route.useSearch();
  const times = data.flatMap(timesOf).sort();
  const axis = axisOf(null, times);
  const readers = data.flatMap(({ deliveries }) => deliveries.map((each) => each.subscription));
  const services = new Map(readers.map((each) => [each.id, each.consumerGroup]));
  return (
    <section className="panel timeline">
      <div className="row">
        <Chip tone={ended ? 'neutral' : 'info'}>{ended ? 'Ended' : 'In progress'}</Chip>
        {plural(totals.events, 'event')}:{' '}
        {Object.entries(totals)
          .filter(([name, count]) => name !== 'events' && count > 0)
          .map(([state, count]) => `${count} ${state}`)
          .join(', ')}
        {(view || totals.dead + totals.expired + totals.retrying > 0) && (
          <Link
            className="button small"
            to="/timelines"
            search={{ id, tenant, view: view ? undefined : 'failed' }}
          >
            {view ? 'Show the overview' : 'Show only failures'}
          </Link>
        )}
        {times[0] && (
          <span className="muted small">
            The axis begins <Time value={times[0]} />
          </span>
        )}
      </div>
      <HiddenContents />
      <AxisLabels axis={axis} />
      <ol className="delivery-list" aria-label="Timeline">
        {data.map((event) => (
          <TimelineRow key={event.messageId} {...{ event, axis, services }} start={times[0]!} />
        ))}
      </ol>
    </section>
  );
}

function Findings({ timeline }: { timeline: Timeline }) {
  const { correlationId: id, otherTenants, totals } = timeline;
  const missing = [...timeline.skippedTopics, ...timeline.unavailableModules].join(', ');
  return (
    <>
      {missing && <Notice tone="warn">Parts may be missing. Unavailable: {missing}.</Notice>}
      {timeline.truncated && (
        <Notice tone="warn">The chain is too large, so events are missing.</Notice>
      )}
      {otherTenants.length > 0 && (
        <div className="row">
          Tenants with their own timeline for this id:
          {otherTenants.map((tenant) => (
            <Link key={tenant} className="button small" to="/timelines" search={{ id, tenant }}>
              {tenant}
            </Link>
          ))}
        </div>
      )}
      {totals.events > 0 && <Tree timeline={timeline} />}
      {totals.events + otherTenants.length === 0 && (
        <Empty icon="search" title="No event has this correlation id or message id.">
          <Link to="/events" search={{ q: id }}>
            Search the events for it
          </Link>
          , and open the timeline of a match.
        </Empty>
      )}
    </>
  );
}

function Lookup({ id }: { id: string }) {
  const { tenant, view, from, cursor } = route.useSearch();
  const navigate = useNavigate();
  const [typed, setTyped] = useState(id);
  const [found, setFound] = useState<number>();
  const query = useQuery(timelineQuery(id, { tenant, view, from, cursor }, setFound));
  return (
    <>
      <Form
        className="toolbar"
        onSubmit={() => {
          void (id && typed === id
            ? query.refetch()
            : navigate({ to: '/timelines', search: { id: typed.trim() } }));
        }}
      >
        <SearchInput label="Correlation id or message id" value={typed} onChange={setTyped} />
        <Button type="submit">Show</Button>
      </Form>
      {query.isLoading && found !== undefined && (
        <output className="muted small">Found {plural(found, 'event')}. Still searching…</output>
      )}
      {id && (
        <Loaded query={query} what="the timeline">
          {(page) => <Findings timeline={page} />}
        </Loaded>
      )}
      <Pager nextCursor={query.data?.nextCursor} />
      <OpenedEvent />
    </>
  );
}

/** The tree of a chain's events, on a time axis. */
export function TimelinePage() {
  const { id = '' } = route.useSearch();
  return (
    <>
      <PageHeader
        title="Timelines"
        description="Everything that one event caused, across topics."
      />
      <NeedsScope to="inspect">
        <NeedsScope to="findEvents">
          <Lookup key={id} id={id} />
        </NeedsScope>
      </NeedsScope>
    </>
  );
}
