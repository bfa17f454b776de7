import type { CloudEvent, MessageKey } from '../events/events.js';
import { parse } from '../json.js';

/** An event of a webhook. The payload `standard` has only type, time, key, chain and data. */
export type WebhookEvent<Data = unknown> = Partial<CloudEvent<Data>> &
  Pick<CloudEvent<Data>, 'type' | 'data'>;

/** An event with the id that all its deliveries share. */
export interface WebhookMessage<Data = unknown> extends MessageKey {
  readonly messageId: string;
  readonly event: WebhookEvent<Data>;
}

/** Gives a message the key of its event, as streams and queues do. */
export const messageWith = (messageId: string, event: WebhookEvent): WebhookMessage => ({
  messageId,
  key: event.partitionkey,
  keyBase64: event.partitionkeybase64,
  tombstone: event.millracetombstone ? true : undefined,
  event,
});

/**
 * Reads a batch, or the payloads `standard` and `cloudevents-structured`.
 * @param chain the header `webhook-correlation-id`
 */
export function jsonMessages(messageId: string, text: string, chain?: string): WebhookMessage[] {
  const json = parse<Partial<CloudEvent> & Record<string, unknown>>(text);
  // The signature covers the id, but not the content type.
  if (messageId.startsWith('batch_'))
    return (json as unknown as CloudEvent[]).map((event) =>
      messageWith(event['millracemessageid'] as string, event),
    );
  const {
    timestamp: time,
    key: partitionkey,
    keyBase64: partitionkeybase64,
    tombstone: millracetombstone,
    ...rest
  } = json;
  const standard: Record<string, unknown> = {
    time,
    partitionkey,
    partitionkeybase64,
    millracetombstone,
    ...rest,
  };
  if (chain) standard['correlationid'] = decodeURIComponent(chain);
  return [messageWith(messageId, (json.specversion ? json : standard) as WebhookEvent)];
}

/** Reads the payload `cloudevents-binary`. `text` is the body, if that is UTF-8. */
export function binaryEvent(
  headers: ReadonlyMap<string, string>,
  body: Uint8Array,
  text?: string,
): WebhookEvent {
  const datacontenttype = headers.get('content-type');
  const event: Record<string, unknown> = {};
  for (const [name, value] of headers)
    if (name.startsWith('ce-')) event[name.slice(3)] = decodeURIComponent(value);
  if (datacontenttype) event['datacontenttype'] = datacontenttype;
  const data = text === undefined ? undefined : dataOf(datacontenttype ?? '', text);
  if (data !== undefined) event['data'] = data;
  else if (body.length > 0) event['data_base64'] = Buffer.from(body).toString('base64');
  return event as WebhookEvent;
}

function dataOf(contentType: string, text: string): unknown {
  if (!/[/+]json\s*(;|$)/i.test(contentType))
    return /^text\/|[/+-](xml|yaml|urlencoded)\s*(;|$)/i.test(contentType) ? text : undefined;
  try {
    return parse(text);
  } catch {
    // Other programs can write anything to Kafka. The handler gets it as bytes.
    return undefined;
  }
}
