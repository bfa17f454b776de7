import { ignoresHeaders } from '#model/topics/topic-state.js';
import { HeadersInUse } from './catalog.errors.js';
import type { Topic } from './topic.js';

const FOR_TENANTS = ['requireTenant', 'openToTenants', 'portal'] as const;

/** Requires that a topic without headers promises nothing to tenants. @throws HeadersInUse */
export function requireUsableHeaders(
  topic: Pick<Topic, 'cloudEventsHeaders' | (typeof FOR_TENANTS)[number]>,
): void {
  const field = FOR_TENANTS.find((name) => topic[name]);
  if (field !== undefined && ignoresHeaders(topic))
    throw new HeadersInUse(
      `With "cloudEventsHeaders": "ignore", no event has a tenant. Turn "${field}" off, or let the processor set fresh headers.`,
      { field },
    );
}
