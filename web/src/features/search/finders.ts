import { linkOptions, type NavigateOptions } from '@tanstack/react-router';
import { api } from '../../api/client';
import type { Command } from '../../components';
import { keyTextOf } from '../events/event-key';
import { typeOrRecordOf } from '../events/event-name';
import { rowsOf } from '../events/queries';
import type { useSession } from '../session/session';
import { titleOf } from '../subscriptions/title';

/** A thing that was found, and its page. */
export interface Found extends Omit<Command, 'run'> {
  link: NavigateOptions;
}

/** Searches one kind of things. */
export interface Finder {
  title: string;
  allowed: (session: ReturnType<typeof useSession>) => boolean;
  /** The page that lists all matches. */
  list: NavigateOptions['to'];
  /** Returns more than `SHOWN` if there are more. */
  find: (text: string, signal: AbortSignal) => Promise<Found[]>;
}

/** The palette has room for so many of each kind. */
export const SHOWN = 5;
const limit = SHOWN + 1;
const LARGEST_PAGE = 500;

async function topics(q: string, signal: AbortSignal): Promise<Found[]> {
  const { data } = await api('GET', '/v1/topics', { query: { q, limit }, signal });
  return data.map(({ name }) => ({
    id: name,
    title: name,
    icon: 'waves',
    link: linkOptions({ to: '/topics/$topic', params: { topic: name } }),
  }));
}

async function subscriptions(q: string, signal: AbortSignal): Promise<Found[]> {
  const { data } = await api('GET', '/v1/subscriptions', { query: { q, limit }, signal });
  return data.map(({ id, kind, topic, ...rest }) => ({
    id,
    title: titleOf({ id, ...rest }),
    detail: `${[id, rest.queue?.consumerGroup].includes(titleOf({ id, ...rest })) ? '' : `${id} · `}${kind} of ${topic}`,
    icon: 'branches',
    link: linkOptions({ to: '/subscriptions/$id', params: { id } }),
  }));
}

async function groups(text: string, signal: AbortSignal): Promise<Found[]> {
  const query = { q: text.slice(0, 255), limit };
  const { data } = await api('GET', '/v1/activity/groups', { query, signal });
  return data.map(({ id }) => ({
    id,
    title: id,
    icon: 'grid',
    link: linkOptions({ to: '/groups/$group', params: { group: id } }),
  }));
}

async function tenants(prefix: string, signal: AbortSignal): Promise<Found[]> {
  const { data } = await api('GET', '/v1/tenants', { query: { prefix, limit }, signal });
  return data.map(({ id, name }) => ({
    id,
    title: name ?? id,
    detail: name ? id : undefined,
    icon: 'users',
    link: linkOptions({ to: '/tenants/$id', params: { id } }),
  }));
}

/** The API has no search for keys, so this reads their pages until it has enough. */
async function keys(text: string, signal: AbortSignal): Promise<Found[]> {
  const ids: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await api('GET', '/v1/keys', { query: { cursor, limit: LARGEST_PAGE }, signal });
    ids.push(...page.data.map(({ id }) => id).filter((id) => id.includes(text.toLowerCase())));
    cursor = page.nextCursor ?? undefined;
  } while (cursor && ids.length < limit);
  return ids.slice(0, limit).map((id) => ({
    id,
    title: id,
    icon: 'key',
    link: linkOptions({ to: '/keys', search: { key: id } }),
  }));
}

/**
 * The newest events with a text. Older ones must have it as an id or key. The page Events goes further.
 * @param browses without it, all must have it as an id or key
 */
export async function recentEvents(q: string, browses: boolean, signal: AbortSignal) {
  const query = browses ? { q, limit } : { exact: q, limit };
  const page = await api('GET', '/v1/events', { query, signal });
  let error: unknown;
  const lookUp = () => api('GET', '/v1/events', { query: { exact: q, limit }, signal });
  const exact =
    browses && page.nextCursor && (await lookUp().catch((cause: unknown) => void (error = cause)));
  const found = rowsOf(exact ? [exact, page] : [page]).map(
    ({ topic, partition, offset, type, eventId, tenant, excerpt, ...row }): Found => ({
      id: `${topic}/${partition}/${offset}`,
      title: typeOrRecordOf({ type, id: eventId, topic }),
      detail: `in ${topic}`,
      excerpt: [tenant, keyTextOf(row), excerpt].filter(Boolean).join(' · '),
      icon: 'webhook',
      link: linkOptions({
        to: '/topics/$topic/events/$partition/$offset',
        params: { topic, partition: String(partition), offset: String(offset) },
      }),
    }),
  );
  return { found, error, isComplete: !page.nextCursor && page.searched.skippedTopics.length === 0 };
}

/** The searches that run as one types. */
export const FINDERS: readonly Finder[] = [
  {
    title: 'Topics',
    allowed: ({ can }) => can('inspect') || can('findEvents'),
    find: topics,
    list: '/topics',
  },
  {
    title: 'Tenants',
    allowed: ({ readsTenants, tenant }) => readsTenants && tenant === null,
    find: tenants,
    list: '/tenants',
  },
  {
    title: 'Consumer groups',
    allowed: ({ seesGroups }) => seesGroups,
    find: groups,
    list: '/groups',
  },
  {
    title: 'Subscriptions',
    allowed: ({ can }) => can('inspect'),
    find: subscriptions,
    list: '/subscriptions',
  },
  { title: 'Keys', allowed: ({ can }) => can('admin'), find: keys, list: '/keys' },
];
