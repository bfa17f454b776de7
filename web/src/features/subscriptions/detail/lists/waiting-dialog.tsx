import { useQuery } from '@tanstack/react-query';
import { api, hasStatus, type Schemas } from '../../../../api/client';
import {
  Dialog,
  Empty,
  Facts,
  JsonView,
  Loaded,
  Notice,
  Time,
  type Closable,
} from '../../../../components';
import { useRights } from '../../use-rights';
import { EventName } from '../event-name';
import { FaultView } from '../fault';

type Waiting = Schemas['WaitingEventView'];

function Payload({ event: { topic, partition, offset, messageId } }: { event: Waiting }) {
  const enabled = useRights().reads(topic);
  const params = { topic, partition, offset };
  const query = useQuery({
    queryKey: ['waiting-event', params, messageId],
    queryFn: ({ signal }) =>
      api('GET', '/v1/topics/{topic}/events/{partition}/{offset}', { params, signal }),
    enabled,
  });
  if (!enabled)
    return <Notice>To see the payload, use a key with the scope consume for this topic.</Notice>;
  // In a topic that was created again, another event may have this offset.
  if (hasStatus(query.error, 404) || (query.data && query.data.messageId !== messageId))
    return (
      <Notice>The topic no longer has this event, so the console cannot show its payload.</Notice>
    );
  return (
    <Loaded query={query} what="the payload">
      {({ event }) => <JsonView label="The event" value={event} />}
    </Loaded>
  );
}

/** The error and the payload of a waiting event. */
export function WaitingDialog({ event, onClose }: Closable & { event?: Waiting }) {
  return (
    <Dialog title="Waiting event" wide onClose={onClose}>
      {event ? (
        <>
          <Facts
            facts={{
              Event: <EventName event={event} />,
              'Message id': <code>{event.messageId}</code>,
              Key: event.key,
              'Failed attempts': event.attempts,
              'Next attempt': event.nextAttemptAt && <Time value={event.nextAttemptAt} />,
              'Waits for': event.waitsFor && <code>{event.waitsFor}</code>,
              'Last error': event.error && <FaultView fault={event.error} />,
            }}
          />
          <Payload event={event} />
        </>
      ) : (
        <Empty title="This event is no longer on this page.">
          It may have been delivered, or have become a dead letter.
        </Empty>
      )}
    </Dialog>
  );
}
