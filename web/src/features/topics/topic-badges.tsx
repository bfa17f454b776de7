import type { Schemas } from '../../api/client';
import { Badge } from '../../components';

/** Marks a topic that is unusual. */
export function TopicBadges({ topic }: { topic: Schemas['TopicView'] }) {
  return (
    <>
      {topic.status === 'missing' && <Badge tone="bad">Missing in Kafka</Badge>}
      {!topic.managed && <Badge>Adopted</Badge>}
    </>
  );
}
