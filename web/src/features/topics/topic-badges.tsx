import type { Schemas } from '../../api/client';
import { Badge, Chip } from '../../components';

type Marks = Partial<
  Pick<
    Schemas['TopicView'],
    | 'status'
    | 'managed'
    | 'requireTenant'
    | 'portal'
    | 'decode'
    | 'cloudEventsHeaders'
    | 'copiedHeaders'
  >
>;

/** Marks a topic that is unusual. */
export function TopicBadges({ topic }: { topic: Marks }) {
  return (
    <>
      {topic.status === 'missing' && <Chip tone="bad">Missing in Kafka</Chip>}
      {topic.copiedHeaders && <Chip tone="bad">Headers look copied</Chip>}
      {topic.cloudEventsHeaders === 'ignore' && <Badge>Headers ignored</Badge>}
      {!topic.managed && <Badge title="Millrace does not change it in Kafka.">Adopted</Badge>}
      {topic.requireTenant && <Badge>Tenant required</Badge>}
      {topic.portal && <Badge tone="info">In the portal</Badge>}
      {topic.decode !== 'none' && <Badge title="With the schema registry.">Decoded</Badge>}
    </>
  );
}
