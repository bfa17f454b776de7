import { linkOptions, type NavigateOptions } from '@tanstack/react-router';
import { api } from '../../api/client';
import type { Command } from '../../components';
import type { useSession } from '../session/session';

/** A thing that was found, and its page. */
export interface Found extends Omit<Command, 'run'> {
  link: NavigateOptions;
}

/** Searches one kind of things. */
export interface Finder {
  title: string;
  allowed: (session: ReturnType<typeof useSession>) => boolean;
  find: (text: string, signal: AbortSignal) => Promise<Found[]>;
}

const limit = 5;
const LARGEST_PAGE = 500;
/** A search by the publisher's id reads events, so it takes only so many topics. */
const SCANNED_TOPICS = 20;
/** Each request reads a limited part of the log. The page Events goes further. */
const MESSAGE_REQUESTS = 3;
/** The id that Millrace gives an event. */
export const MESSAGE_ID = /^msg_[a-z2-7]{26}$/;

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
  return data.map(({ id, name, kind, topic }) => ({
    id,
    title: name ?? id,
    detail: `${name ? `${id} · ` : ''}${kind} of ${topic}`,
    icon: 'branches',
    link: linkOptions({ to: '/subscriptions/$id', params: { id } }),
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

function eventAt(topic: string, partition: number, offset: number, type: unknown): Found {
  const params = { topic, partition: String(partition), offset: String(offset) };
  return {
    id: `${topic}/${partition}/${offset}`,
    title: String(type),
    detail: `in ${topic}`,
    icon: 'webhook',
    link: linkOptions({ to: '/topics/$topic/events/$partition/$offset', params }),
  };
}

async function byMessageId(messageId: string, signal: AbortSignal): Promise<Found[]> {
  if (!MESSAGE_ID.test(messageId)) return [];
  const params = { messageId };
  let cursor: string | undefined;
  for (let request = 0; request < MESSAGE_REQUESTS; request += 1) {
    const page = await api('GET', '/v1/events/{messageId}', { params, query: { cursor }, signal });
    if (page.data.length > 0 || !page.nextCursor)
      return page.data.map((copy) => eventAt(copy.topic, copy.partition, copy.offset, copy.type));
    cursor = page.nextCursor;
  }
  return [];
}

/** Looks for the id that a publisher gave, among the newest events of each topic. */
export async function byEventId(id: string, signal: AbortSignal) {
  const listed = await api('GET', '/v1/topics', { query: { limit: SCANNED_TOPICS }, signal });
  const query = { filter: JSON.stringify({ exact: { id } }), order: 'newest', limit } as const;
  const found: Found[] = [];
  let isComplete = !listed.nextCursor;
  for (const { name: topic } of listed.data) {
    const page = await api('GET', '/v1/topics/{topic}/events', {
      params: { topic },
      query,
      signal,
    });
    for (const { partition, offset, event } of page.data)
      found.push(eventAt(topic, partition, offset, event['type']));
    isComplete &&= !page.nextCursor;
  }
  return { found, isComplete };
}

/** The searches that run as one types. */
export const FINDERS: readonly Finder[] = [
  { title: 'Events', allowed: ({ can }) => can('consume'), find: byMessageId },
  { title: 'Topics', allowed: ({ can }) => can('manage') || can('consume'), find: topics },
  {
    title: 'Tenants',
    allowed: ({ can, tenant, topics: only }) => can('manage') && tenant === null && !only,
    find: tenants,
  },
  { title: 'Subscriptions', allowed: ({ can }) => can('manage'), find: subscriptions },
  { title: 'Keys', allowed: ({ can }) => can('admin'), find: keys },
];
