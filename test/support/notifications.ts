import type { MillraceClient } from './client.js';

interface Notification {
  readonly messageId: string;
  readonly event: { type: string; tenant?: string; data: { text: string } };
}

/** The notification topic of the test installation with this prefix. */
export const notificationsTopicOf = (prefix: string): string => `topic-${prefix}notifications`;

/** The notifications about a subscription that a client may read, oldest first. */
export async function notificationsAbout(
  client: MillraceClient,
  topic: string,
  id: string,
): Promise<readonly Notification[]> {
  const path = `/v1/topics/${topic}/events?from=earliest&key=${id}`;
  return (await client.must<{ data: Notification[] }>('GET', path)).data;
}
