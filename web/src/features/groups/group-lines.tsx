import { useQuery } from '@tanstack/react-query';
import { reading } from '../../api/client';
import { Chip, EventLink, Notice, type Tone } from '../../components';
import { isMatch } from '../events/delivery-words';
import type { EventPosition, EventDeliveries, EventDelivery } from '../events/queries';
import { useSession } from '../session/session';
import { GroupLink } from './group';

type Line = EventDeliveries['groups'][number];

/** A commit proves only a position, so no line says that a group has handled the event. */
const LINES: Record<Line['state'], [label: string, tone: Tone, meaning: string]> = {
  passed: ['Passed', 'good', 'It has committed past this event.'],
  'not-reached': ['Not reached', 'info', 'Its commit has not reached this event.'],
  stopped: ['Stopped here', 'bad', 'This is the first event after its last commit.'],
  unknown: ['Unknown', 'neutral', 'It has no commit that tells.'],
};

interface Props {
  lines: readonly Line[];
  position: EventPosition;
}

type Delivery = Pick<EventDelivery, 'subscription'> & Partial<Pick<EventDelivery, 'match'>>;

/**
 * Gives each service one row: its queue's, which knows the outcome, or else its group's. A group
 * that has stopped reads from Kafka, so its queue has nothing to say.
 */
export function oneRowEach(groups: readonly Line[], deliveries: readonly Delivery[]) {
  const served = deliveries.flatMap(({ subscription, match }) =>
    !match || isMatch({ match }) ? subscription.consumerGroup : [],
  );
  const lines = groups.filter(
    ({ id, state, stoppedAtOffset }) =>
      state === 'stopped' || stoppedAtOffset !== undefined || !served.includes(id),
  );
  const hasRow = ({ subscription }: Delivery) =>
    !lines.some(({ id }) => id === subscription.consumerGroup);
  return { lines, hasRow };
}

/** How far each consumer group is with an event, one on a line. */
export function GroupLines({ lines, position }: Props) {
  if (lines.length === 0) return null;
  return (
    <ul className="delivery-list group-lines" aria-label="Consumer groups">
      {lines.map(({ id, state, stoppedAtOffset: offset }) => {
        const [label, tone, meaning] = LINES[state];
        return (
          <li key={id} className="row small">
            <Chip tone={offset === undefined ? tone : 'warn'}>{label}</Chip>
            <GroupLink id={id} />
            <span className="muted">
              Consumer group.{' '}
              {offset === undefined ? (
                meaning
              ) : (
                <>
                  It is stopped at{' '}
                  <EventLink position={{ ...position, offset }}>an earlier event</EventLink>.
                </>
              )}
            </span>
          </li>
        );
      })}
    </ul>
  );
}

/** A sentence with a link to the partition's next event, if there is one. */
function LaterCulprit({ topic, partition, offset }: EventPosition) {
  const query = { partition, from: String(offset + 1), limit: 1 };
  const { data } = useQuery({
    queryKey: ['next event', topic, query],
    queryFn: reading('/v1/topics/{topic}/events', { params: { topic }, query }),
    enabled: useSession().can('findEvents'),
  });
  const next = data?.data[0];
  return (
    next && (
      <>
        A consumer that commits in batches can be failing on a later event of the same batch, such
        as <EventLink position={next}>the next one</EventLink>.
      </>
    )
  );
}

/** Says which groups are stopped at an event, and that it need not be the one to blame. */
export function StoppedNotice({ lines, position }: Props) {
  return lines
    .filter(({ state }) => state === 'stopped')
    .map(({ id }) => (
      <Notice key={id} tone="warn" title={`The consumer group ${id} is stopped at this event.`}>
        This is the first event after its last commit. <LaterCulprit {...position} /> The service's
        log has the error.
      </Notice>
    ));
}
