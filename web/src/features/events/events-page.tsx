import { useQueryClient } from '@tanstack/react-query';
import { Link, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import {
  Button,
  DateTimeField,
  FilterEditor,
  Form,
  PageHeader,
  SearchField,
  TextField,
} from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useSetParams } from '../../hooks/use-param';
import { fromLocalInput, toLocalInput } from '../../lib/format';
import { readJson } from '../../lib/json';
import { parseSearch, stringifySearch } from '../../lib/search-params';
import { IfAble, NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { OpenedEvent } from './event-panel';
import { searchQuery, type Search } from './queries';
import { SearchResults } from './search-results';
import './events.css';

/** The conditions that are invalid while one types them, so they wait for a button. */
function MoreFilters({ search, asksTopic }: { search: Search; asksTopic: boolean }) {
  const { topic = '', filter = '' } = search;
  const applied = { topic, filter, from: toLocalInput(search.from), to: toLocalInput(search.to) };
  const [edits, setEdits] = useState<Partial<typeof applied>>({});
  const draft = { ...applied, ...edits };
  const setParams = useSetParams();
  const field = (name: keyof typeof draft) => ({
    value: draft[name],
    onChange: (value: string) => setEdits({ ...edits, [name]: value }),
  });
  return (
    <Form
      className="panel stack"
      onSubmit={() => {
        setParams({ ...draft, from: fromLocalInput(draft.from), to: fromLocalInput(draft.to) });
        setEdits({});
      }}
    >
      <div className="toolbar">
        <DateTimeField label="From" {...field('from')} />
        <DateTimeField label="Until" {...field('to')} />
        {asksTopic && <TextField label="Topic" placeholder="All" {...field('topic')} />}
      </div>
      <IfAble to="browse">
        <FilterEditor {...field('filter')} />
      </IfAble>
      <Button type="submit" variant="primary" disabled={readJson(draft.filter).error !== undefined}>
        Apply
      </Button>
    </Form>
  );
}

/** Stored events with a search: those of all topics, or of the topic in the path. */
export function EventSearch() {
  const { topic: fixedTopic } = useParams({ strict: false });
  const search: Search = useSearch({ strict: false });
  const { q, tenant, type, from, to, filter } = search;
  const topic = (fixedTopic ?? search.topic)?.trim();
  const browses = useSession().can('browse');
  // A search for a part of a text would reveal payloads by its matches.
  const typed = {
    [browses ? 'q' : 'exact']: q?.trim(),
    tenant: tenant?.trim(),
    type: type?.trim(),
  };
  const settled = useDebounced(stringifySearch({ ...typed, topic, from, to, filter }));
  const asked = parseSearch(settled);
  const more = [search.topic, from, to, filter].filter(Boolean).length;
  const [showsMore, setShowsMore] = useState(false);
  const [run, setRun] = useState(0);
  const queries = useQueryClient();
  const seesTenants = useSession().tenant === null;
  function refresh() {
    void queries.resetQueries({ queryKey: searchQuery(asked).queryKey });
    setRun(run + 1);
  }
  return (
    <>
      <search className="toolbar event-search">
        <SearchField label={browses ? 'Text in id, key, payload or header' : 'Exact id or key'} />
        {seesTenants && <SearchField label="Tenant" param="tenant" />}
        <SearchField label="Type" param="type" placeholder="Type, or order.*" />
        <Button icon="calendar" aria-expanded={showsMore} onClick={() => setShowsMore(!showsMore)}>
          Time and filters{more > 0 && ` (${more})`}
        </Button>
        <Button onClick={refresh}>Refresh</Button>
        {topic && filter && (
          <Link
            className="button"
            to="/topics/$topic"
            params={{ topic }}
            search={{ filter }}
            activeOptions={{ exact: true }}
          >
            Follow the filter live
          </Link>
        )}
      </search>
      {showsMore && <MoreFilters search={search} asksTopic={!fixedTopic} />}
      <NeedsScope to={asked['filter'] ? 'browse' : 'findEvents'}>
        <SearchResults key={`${run}${settled}`} search={asked} />
      </NeedsScope>
      <OpenedEvent />
    </>
  );
}

/** The events of all topics. */
export function EventsPage() {
  return (
    <>
      <PageHeader
        title="Events"
        description="Find an event in any topic, and see what happened to it."
      />
      <NeedsScope to="findEvents">
        <EventSearch />
      </NeedsScope>
    </>
  );
}
