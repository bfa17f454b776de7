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
  TextView,
  Time,
} from '../../components';
import { Hidden } from '../session/needs-scope';
import { useSession } from '../session/session';
import { DecodeNote, isDecoded } from './decoding';
import { eventQuery, type EventPosition, type StoredEvent } from './queries';

const DAY_MS = 86_400_000;
const TITLE_CHARACTERS = 120;

/** A CloudEvent in its JSON format. */
type CloudEvent = Record<string, unknown>;

/** An event's type, short enough for a heading. */
export const titleOf = (type: unknown): string =>
  typeof type === 'string' ? type.slice(0, TITLE_CHARACTERS) : 'Event';

function Data({ event }: { event: CloudEvent }) {
  const { data, data_base64: base64, millracetombstone: isTombstone } = event;
  if (isTombstone)
    return <Empty title="This event is a tombstone.">It marks its key as deleted.</Empty>;
  if (typeof base64 === 'string')
    return (
      <>
        <p className="muted small">Binary data, shown in base64.</p>
        <TextView text={base64} label="Payload in base64" />
      </>
    );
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
  const query = useQuery(eventQuery({ topic, partition, offset }, true));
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
  partition: number;
  offset: number;
  storedAt?: string | null;
  headers?: object | false;
}

/** The attributes of an event, and where Kafka has it. */
export function EventDetails({ event, messageId, headers, ...place }: DetailsProps) {
  const { data: _data, data_base64: _base64, specversion: _version, ...attributes } = event;
  const texts = Object.entries(attributes).map(([name, value]) => [
    name,
    <code key={name}>{String(value)}</code>,
  ]);
  return (
    <>
      <Facts
        facts={{
          'Message id': <Id value={messageId} label="Copy the message id" />,
          Stored: place.storedAt && <Time value={place.storedAt} />,
          ...Object.fromEntries(texts),
          Position: `Partition ${place.partition}, offset ${place.offset}`,
        }}
      />
      {headers && <JsonView value={headers} label="Kafka headers" />}
    </>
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
