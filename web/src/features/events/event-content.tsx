import { Link } from '@tanstack/react-router';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { hasStatus } from '../../api/client';
import {
  Button,
  Empty,
  Facts,
  Id,
  JsonView,
  Loaded,
  Notice,
  Section,
  TextView,
  Time,
} from '../../components';
import { readJson } from '../../lib/json';
import { Hidden } from '../session/needs-scope';
import { useSession } from '../session/session';
import { DecodeNote, isDecoded } from './decoding';
import { keyTextOf } from './event-key';
import { recordNameOf, type Place } from './event-name';
import { eventQuery, type EventPosition, type StoredEvent } from './queries';
import { impliedTypeOf, payloadTextOf, textOf, type CloudEvent } from './record-text';

const DAY_MS = 86_400_000;
const TITLE_CHARACTERS = 120;

/** An event's type, short enough for a heading. A plain Kafka record has only its position. */
export const titleOf = (type: unknown, id: unknown, place: Place | undefined): string =>
  recordNameOf(id, place) ?? (typeof type === 'string' ? type.slice(0, TITLE_CHARACTERS) : 'Event');

/** Stands below that heading: an event's id, or a plain record's topic. */
export function Subtitle({ id, position }: { id: unknown; position: EventPosition }) {
  if (recordNameOf(id, position)) return position.topic;
  return typeof id === 'string' && <Id value={id} label="Copy the event's id" />;
}

function Bytes({ event, base64 }: { event: CloudEvent; base64: string }) {
  const text = payloadTextOf(event);
  const claimsJson = text && /[/+]json\s*(;|$)/i.test(String(event['datacontenttype']));
  const note =
    text === undefined ? 'Binary data, shown in base64.' : claimsJson && readJson(text).error;
  return (
    <>
      {note && <p className="muted small">{note}</p>}
      <TextView
        text={text ?? base64}
        label={text === undefined ? 'Payload in base64' : 'Payload'}
      />
    </>
  );
}

function Data({ event }: { event: CloudEvent }) {
  const { data, data_base64: base64, millracetombstone: isTombstone } = event;
  if (isTombstone)
    return <Empty title="This event is a tombstone.">It marks its key as deleted.</Empty>;
  if (typeof base64 === 'string') return <Bytes event={event} base64={base64} />;
  if (typeof data === 'string') return <TextView text={data} label="Payload" />;
  if (data === undefined) return <Empty title="This event has no payload." />;
  return <JsonView value={data} label="Payload" />;
}

/** The data of an event, after its schema or the reason why it is not decoded. */
export function Payload({ event, encodedWith }: { event: CloudEvent; encodedWith?: string }) {
  return (
    <>
      <DecodeNote event={event} encodedWith={encodedWith} />
      <Data event={event} />
    </>
  );
}

function RawData({ stored: { topic, partition, offset } }: { stored: StoredEvent }) {
  const query = useQuery(eventQuery({ topic, partition, offset }, { raw: true }));
  return (
    <Loaded query={query} what="the raw record">
      {({ event }) => <Data event={event} />}
    </Loaded>
  );
}

/** The payload of a topic's event. A decoded one can be shown raw. */
export function StoredPayload({ stored }: { stored: StoredEvent }) {
  const [isRaw, setRaw] = useState(false);
  if (!useSession().can('browse')) return <Hidden what="Payloads" />;
  if (!isDecoded(stored.event)) return <Payload {...stored} />;
  return (
    <>
      {isRaw ? <RawData stored={stored} /> : <Payload {...stored} />}
      <div className="row">
        <Button onClick={() => setRaw(!isRaw)}>{isRaw ? 'Show JSON' : 'Show raw bytes'}</Button>
      </div>
    </>
  );
}

interface DetailsProps {
  event: CloudEvent;
  messageId: string;
  topic: string;
  partition: number;
  offset: number;
  key?: string | null;
  keyBase64?: string;
  storedAt?: string | null;
  headers?: readonly { name: string; value?: string; valueBase64?: string }[];
}

/** The payload, the key and the notices show these. */
const SHOWN_ELSEWHERE =
  /^(data|data_base64|specversion|partitionkeybase64|millrace(tombstone|decodeerror))$/;

/**
 * The attributes of an event, without those that Millrace has made up for a plain record.
 * @param hasAllHeaders whether the page shows the header `content-type`, if there is one
 */
function attributesOf({ event, topic, ...place }: DetailsProps, hasAllHeaders: boolean) {
  const attributes = Object.entries(event).filter(([name]) => !SHOWN_ELSEWHERE.test(name));
  if (!recordNameOf(event['id'], place)) return attributes;
  const madeUp: CloudEvent = {
    source: `/topics/${topic}`,
    type: topic,
    datacontenttype: impliedTypeOf(event),
  };
  // The record's key and its time have lines of their own. Without the payload, a type may be made up.
  const hidesType = hasAllHeaders || !('data' in event || 'data_base64' in event);
  const hidden = ['id', 'time', 'partitionkey', hidesType && 'datacontenttype'];
  return attributes.filter(([name, value]) => !hidden.includes(name) && value !== madeUp[name]);
}

/** Whether the key may read a topic's records byte for byte. */
function useReadsRecords(topic: string): boolean {
  const { can, tenant, readsTopic } = useSession();
  return can('browse') && tenant === null && readsTopic(topic);
}

/** All headers of a plain record, while its topic has it. An event's own lack those with attributes. */
function useAllHeaders({ topic, partition, offset, messageId }: DetailsProps, isPlain: boolean) {
  const enabled = useReadsRecords(topic) && isPlain;
  const { data } = useQuery({
    ...eventQuery({ topic, partition, offset }, { record: true }),
    enabled,
  });
  if (data?.messageId !== messageId) return undefined;
  return data.record?.headers.map(({ name, value }) =>
    value === null ? { name, value: '(null)' } : { name, value: textOf(value), valueBase64: value },
  );
}

const asCode = (texts: [name: string, value: unknown][]) =>
  Object.fromEntries(texts.map(([name, value]) => [name, <code key={name}>{String(value)}</code>]));

/** The attributes of an event, and its Kafka record: key, position and headers. */
export function EventDetails({ of: stored }: { of: DetailsProps }) {
  const { event, messageId, partition, offset, storedAt, headers = [] } = stored;
  const isPlain = recordNameOf(event['id'], stored) !== undefined;
  const allHeaders = useAllHeaders(stored, isPlain);
  const lines = (allHeaders ?? headers).map(
    ({ name, value, valueBase64 }) => `${name}: ${value ?? `(base64) ${valueBase64}`}`,
  );
  return (
    <>
      <Facts
        facts={{
          Key: (isPlain || stored.keyBase64 !== undefined) && (
            <code>{keyTextOf(stored) ?? '(none)'}</code>
          ),
          Value: Boolean(event['millracetombstone']) && 'None (a tombstone)',
          Position: `Partition ${partition}, offset ${offset}`,
          Stored: storedAt && <Time value={storedAt} />,
          ...asCode(attributesOf(stored, allHeaders !== undefined)),
          'Message id': <Id value={messageId} label="Copy the message id" />,
        }}
      />
      {lines.length > 0 && <TextView text={lines.join('\n')} label="Kafka headers" />}
    </>
  );
}

/** Shows the command that copies a record into a local `millrace dev`, if the key may run it. */
export function CopySection({ topic, partition, offset }: EventPosition) {
  if (!useReadsRecords(topic)) return null;
  return (
    <Section title="Debug it on your machine">
      <TextView
        label="The command that copies this record"
        text={`npx millrace copy ${topic} ${partition} ${offset} --url ${location.origin}`}
      />
      <p className="muted small">
        Run it in the folder of your <code>millrace dev</code>, with a key that has the scope browse
        in <code>MILLRACE_API_KEY</code>. Your local service then gets the same key, value and
        headers.
      </p>
    </Section>
  );
}

/** A link to the search for other copies of an event. */
export function RepeatsLink({ stored: { messageId, topic, storedAt } }: { stored: StoredEvent }) {
  const from = storedAt ? new Date(Date.parse(storedAt) - DAY_MS).toISOString() : undefined;
  return (
    <Link className="small" to="/events" search={{ q: messageId, topic, from }}>
      Look for duplicates
    </Link>
  );
}

/**
 * Reads an event, if the key may. `show` renders it, or the reason why there is none.
 * @param messageId if set, another event at the position counts as none: its topic may be new
 */
export function useStoredEvent(position: EventPosition, messageId?: string) {
  const { can, readsTopic } = useSession();
  const enabled = can('findEvents') && readsTopic(position.topic);
  const query = useQuery({ ...eventQuery(position), enabled });
  const isOther = Boolean(messageId && query.data && query.data.messageId !== messageId);
  function show(render: (stored: StoredEvent) => ReactNode) {
    if (!enabled)
      return <Notice>To see the payload, use a key with the scope consume for this topic.</Notice>;
    if (isOther || hasStatus(query.error, 404))
      return (
        <Empty title="No payload to show.">
          The event has expired, or your key may not see it.
        </Empty>
      );
    return (
      <Loaded query={query} what="the event">
        {render}
      </Loaded>
    );
  }
  return { stored: isOther ? undefined : query.data, show };
}
