import { getRouteApi } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../../../../api/client';
import {
  Button,
  ChoiceField,
  DateTimeField,
  Empty,
  SearchField,
  Time,
} from '../../../../components';
import { useDebounced } from '../../../../hooks/use-debounced';
import { useSetParams } from '../../../../hooks/use-param';
import { fromLocalInput, toLocalInput } from '../../../../lib/format';
import { MESSAGE_ID } from '../../../../lib/search-text';
import { attemptColumns, attemptKey, type Attempt } from '../../deliveries/delivery-table';
import { useSubscription } from '../use-subscription';
import { List, useList } from './list';
import { NoAttempts } from './no-attempts';

const route = getRouteApi('/app/subscriptions/$id/attempts');

function Filters() {
  const { kind } = useSubscription();
  const { since, until, offset } = route.useSearch();
  const setParams = useSetParams();
  const [showsTimes, setShowsTimes] = useState(false);
  const statuses = {
    completed: 'Completed',
    failed: 'Failed',
    ...(kind !== 'batch' && { dead: 'Dead' }),
    ...(kind === 'queue' && { released: 'Released' }),
  };
  const time = (name: string, value?: string) => ({
    value: toLocalInput(value),
    onChange: (text: string) => setParams({ [name]: fromLocalInput(text) }, { replace: true }),
  });
  return (
    <search className="toolbar">
      {kind === 'webhook' && (
        <>
          <SearchField label="Event id or message id" param="eventId" />
          <SearchField label="Event type" param="type" />
        </>
      )}
      <ChoiceField label="Status" param="status" options={statuses} />
      {showsTimes || since || until ? (
        <>
          <DateTimeField label="Since" {...time('since', since)} />
          <DateTimeField label="Until" {...time('until', until)} />
        </>
      ) : (
        <Button icon="calendar" onClick={() => setShowsTimes(true)}>
          Time range
        </Button>
      )}
      {offset && (
        <Button icon="close" onClick={() => setParams({ partition: undefined, offset: undefined })}>
          One event
        </Button>
      )}
    </search>
  );
}

/** The conditions in the URL, as a query. */
function useFilters() {
  const { status, since, until, partition, offset, ...typed } = route.useSearch();
  const type = useDebounced(typed.type?.trim() || undefined);
  const id = useDebounced(typed.eventId?.trim() || undefined);
  return {
    status: status as Attempt['status'] | undefined,
    since,
    until,
    type,
    [MESSAGE_ID.test(id ?? '') ? 'messageId' : 'eventId']: id,
    ...(partition && offset && { partition: Number(partition), offset: Number(offset) }),
  };
}

/** The subscription's attempts, newest first, by status, time and event. */
export function AttemptsTab() {
  const filters = useFilters();
  const { status: _status, since: _since, until: _until, ...search } = filters;
  const list = useList(
    ['attempts', filters],
    (request) =>
      api('GET', '/v1/subscriptions/{id}/attempts', {
        ...request,
        query: { ...request.query, ...filters },
      }),
    attemptKey,
    // A search is a scan, so it is not repeated unasked.
    { refreshes: !Object.values(search).some(Boolean) },
  );
  const { completeSince } = list.query.data ?? {};
  const isNarrowed = Object.values(filters).some((value) => value !== undefined);
  const unmatched = (
    <Empty icon="search" title="No attempt matches.">
      A type or an id must match exactly.
    </Empty>
  );
  return (
    <>
      <Filters />
      <List
        list={list}
        label="Attempts"
        columns={attemptColumns}
        empty={isNarrowed ? unmatched : <NoAttempts isRecorded={completeSince !== null} />}
      />
      {completeSince && (
        <p className="muted small">
          Attempts before <Time value={completeSince} /> may be missing.
        </p>
      )}
    </>
  );
}
