import { Link } from '@tanstack/react-router';
import { useSession } from '../../session/session';
import { useSubscription } from './use-subscription';

interface PlacedEvent {
  partition: number;
  offset: number;
  type?: string;
}

/** Names an event, and links to its page if the key may open that. */
export function EventLink({ event: { partition, offset, type } }: { event: PlacedEvent }) {
  const { topic } = useSubscription();
  const { readsTopic } = useSession();
  const place = `partition ${partition}, offset ${offset}`;
  const params = { topic, partition: String(partition), offset: String(offset) };
  const name = type ?? place;
  return (
    <>
      {readsTopic(topic) ? (
        <Link to="/topics/$topic/events/$partition/$offset" params={params}>
          {name}
        </Link>
      ) : (
        name
      )}
      {type && <div className="muted small">{place}</div>}
    </>
  );
}
