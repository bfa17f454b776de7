import { Link } from '@tanstack/react-router';
import { CopyButton, Empty, Facts, JsonView, Panel, TextView } from '../../components';
import type { StoredEvent } from './queries';

function Payload({ data, base64 }: { data: unknown; base64: unknown }) {
  if (typeof base64 === 'string') return <TextView text={base64} label="Payload in base64" />;
  if (typeof data === 'string') return <TextView text={data} label="Payload" />;
  if (data === undefined) return <Empty title="This event has no payload." />;
  return <JsonView value={data} label="Payload" />;
}

/** The attributes, record headers and payload of an event. */
export function EventContent({ stored }: { stored: StoredEvent }) {
  const { messageId, topic, headers, storedAt } = stored;
  const { data, data_base64: base64, ...attributes } = stored.event as Record<string, unknown>;
  const texts = Object.entries(attributes).map(([name, value]) => [
    name,
    <code key={name}>{String(value)}</code>,
  ]);
  const from = storedAt ? new Date(Date.parse(storedAt) - 86_400_000).toISOString() : undefined;
  return (
    <div className="columns">
      <Panel
        title="Attributes"
        actions={
          <Link to="/events" search={{ messageId, topic, from }}>
            Look for repeats
          </Link>
        }
      >
        <Facts
          facts={{
            'message id': (
              <>
                <code>{messageId}</code> <CopyButton text={messageId} label="Copy the message id" />
              </>
            ),
            ...Object.fromEntries(texts),
          }}
        />
        {headers && (
          <>
            <h3>Record headers</h3>
            <JsonView value={headers} label="Record headers" />
          </>
        )}
      </Panel>
      <Panel title="Payload" description={base64 !== undefined && 'Binary data, shown in base64.'}>
        <Payload data={data} base64={base64} />
      </Panel>
    </div>
  );
}
