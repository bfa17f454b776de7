import { useQueries, useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { explain } from '../../api/explain';
import { CommandPalette, type Closable, type Command } from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useSession } from '../session/session';
import { FINDERS, recentEvents, SHOWN, type Finder, type Found } from './finders';
import { pageGroupsFor } from './pages';

const TYPING_MS = 120;
/** A search for events reads the log, so it waits for a longer pause and a longer text. */
const SCAN_AFTER = { ms: 400, characters: 3 };

/** The first matches, and the way to the others if there are more. */
function firstOf(found: Found[], { title, list }: Finder, q: string): Found[] {
  if (found.length <= SHOWN) return found;
  const link = { to: list, search: { q } } as Found['link'];
  const more: Found = { id: '', title: `More ${title.toLowerCase()}…`, icon: 'search', link };
  return [...found.slice(0, SHOWN), more];
}

/** What each finder has for the text. It is empty while the text changes, so Enter opens nothing stale. */
function useFound(text: string) {
  const session = useSession();
  const settled = useDebounced(text, TYPING_MS);
  const finders = text && text === settled ? FINDERS.filter(({ allowed }) => allowed(session)) : [];
  const results = useQueries({
    queries: finders.map(({ title, find }) => ({
      queryKey: ['search', title, text],
      queryFn: ({ signal }: { signal: AbortSignal }) => find(text, signal),
      gcTime: 0,
    })),
  });
  // A group waits for those above it, so that no entry moves.
  const firstPending = results.findIndex(({ isPending }) => isPending);
  const ready = firstPending < 0 ? finders : finders.slice(0, firstPending);
  return {
    groups: ready.map(
      (each, index) => [each.title, firstOf(results[index]!.data ?? [], each, text)] as const,
    ),
    failed: finders.filter((_, index) => results[index]!.error).map(({ title }) => title),
    isPending: text !== settled || firstPending >= 0,
  };
}

/** The newest events with the text, and what the list lacks. */
function useEventScan(text: string) {
  const browses = useSession().can('browse');
  const isAsked = text.length >= SCAN_AFTER.characters;
  const settled = useDebounced(text, SCAN_AFTER.ms);
  const { data, error } = useQuery({
    queryKey: ['search', 'Events', text],
    queryFn: ({ signal }) => recentEvents(text, browses, signal),
    enabled: isAsked && text === settled,
    gcTime: 0,
  });
  function status() {
    if (error) return explain(error);
    if (!data) return 'Reading the newest events…';
    if (data.error) return `Could not search older events. ${explain(data.error)}`;
    if (data.found.length > SHOWN)
      return `More than ${SHOWN} events match. Search all to see them.`;
    if (data.found.length > 0) return !data.isComplete && 'Older events may match too.';
    if (!data.isComplete) return 'Not among the newest events.';
    return `No event has this ${browses ? 'text' : 'id or key'}.`;
  }
  return { found: data?.found.slice(0, SHOWN) ?? [], status: isAsked && status() };
}

/** Finds pages, topics, tenants, subscriptions, keys and events. */
export function SearchDialog({ onClose }: Closable) {
  const session = useSession();
  const { can } = session;
  const navigate = useNavigate();
  const [typed, setTyped] = useState('');
  const text = typed.trim();
  const { groups, failed, isPending } = useFound(text);
  const scan = useEventScan(can('findEvents') ? text : '');
  const open = ({ link, ...entry }: Found): Command => ({
    ...entry,
    run() {
      onClose();
      void navigate(link);
    },
  });
  const pages = pageGroupsFor(session)
    .flatMap((group) => group.pages)
    .filter(({ label }) => label.toLowerCase().startsWith(text.toLowerCase()))
    .map(({ to, label, icon }) => open({ id: to, title: label, icon, link: { to } }));
  const allEvents: Found = {
    id: 'all',
    title: 'Search all events for',
    detail: text,
    icon: 'search',
    link: { to: '/events', search: { q: text } },
  };
  const offersEvents = text !== '' && !isPending && can('findEvents');
  const commands = {
    Pages: pages,
    ...Object.fromEntries(groups.map(([title, found]) => [title, found.map(open)])),
    Events: offersEvents ? [allEvents, ...scan.found].map(open) : [],
  };
  function status() {
    if (isPending) return 'Searching…';
    if (failed.length > 0) return `Could not search: ${failed.join(', ').toLowerCase()}.`;
    if (scan.status) return scan.status;
    return Object.values(commands).flat().length === 0 && 'Nothing matches.';
  }
  return (
    <CommandPalette
      label="Search"
      placeholder={
        can('browse') || !can('findEvents')
          ? 'A name, an id, or text in an event'
          : 'A name, or an event’s exact id or key'
      }
      text={typed}
      onType={setTyped}
      groups={commands}
      status={status()}
      onClose={onClose}
    />
  );
}
