import { EventLink } from '../../../components';
import { useSession } from '../../session/session';
import { useSubscription } from './use-subscription';

interface PlacedEvent {
  partition: number;
  offset: number;
  type?: string | null;
}

/** Names an event, and links to its page if the key may open that. @param id replaces the position */
export function EventName({
  event: { partition, offset, type },
  id,
}: {
  event: PlacedEvent;
  id?: string | null;
}) {
  const { topic } = useSubscription();
  const { readsTopic } = useSession();
  const position = `partition ${partition}, offset ${offset}`;
  const name = type ?? position;
  return (
    <>
      {readsTopic(topic) ? (
        <EventLink position={{ topic, partition, offset }}>{name}</EventLink>
      ) : (
        name
      )}
      {type && <div className="muted small">{id ?? position}</div>}
    </>
  );
}
