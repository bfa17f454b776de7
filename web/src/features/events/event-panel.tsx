import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { hasStatus } from '../../api/client';
import { Chip, Loaded, Name, Section, SidePanel } from '../../components';
import { GroupLines, oneRowEach } from '../groups/group-lines';
import { HiddenContents } from '../session/needs-scope';
import { useSession } from '../session/session';
import { FaultText } from '../subscriptions/detail/fault';
import { CancelButton } from './cancel-button';
import { WorkerValue } from './delivery-row';
import { isMatch, meaningOf, STATES, summaryOf } from './delivery-words';
import {
  CopySection,
  EventDetails,
  StoredPayload,
  Subtitle,
  titleOf,
  useStoredEvent,
} from './event-content';
import { EventName, PanelLink, positionText, readPlace, usePanel, type Place } from './event-name';
import { MatchReason } from './match-reason';
import {
  deliveriesQuery,
  type EventPosition,
  type EventDeliveries,
  type EventDelivery,
} from './queries';
import { ReaderLink } from './reader-link';
import { Steps } from './steps';

/** An event's state in one subscription. If it has not arrived, this says why, and what comes next. */
function Outcome({ row }: { row: EventDelivery }) {
  const { id, kind, tenant, consumerGroup } = row.subscription;
  const [label, tone] = STATES[row.state];
  const error = row.attempts.length === 0 && row.error;
  return (
    <li className="outcome" aria-label={consumerGroup ?? id}>
      <div className="row">
        <Chip tone={tone}>{label}</Chip>
        <Name title={<ReaderLink {...row.subscription} />} detail={tenant} />
      </div>
      {!isMatch(row) && <MatchReason row={row} />}
      {tone !== 'good' && (
        <>
          {(meaningOf(row) || error) && (
            <p className="small">
              {meaningOf(row)} {error && <FaultText {...error} kind={kind} subscription={id} />}
            </p>
          )}
          <Steps row={{ ...row, attempts: row.attempts.slice(-1) }} />
        </>
      )}
    </li>
  );
}

const rankOf = (row: EventDelivery) =>
  !isMatch(row) ? 2 : Number(STATES[row.state][1] === 'good');

/** The subscriptions that could have got the event, with those that still lack it first. */
const outcomesOf = ({ data }: EventDeliveries) =>
  data
    .filter(({ match }) => match.result !== 'other-tenant')
    .sort((one, other) => rankOf(one) - rankOf(other));

/**
 * The short form of an event's deliveries: its state in each subscription, or the attempts of one.
 */
export function Deliveries({ position, subscription }: Pick<Props, 'position' | 'subscription'>) {
  const query = useQuery(deliveriesQuery(position, { subscription }));
  if (hasStatus(query.error, 404)) return null;
  const { lines, hasRow } = oneRowEach(query.data?.groups ?? [], query.data?.data ?? []);
  return (
    <Section title={subscription ? 'Attempts' : 'Deliveries'}>
      <Loaded query={query} what="the deliveries">
        {(deliveries) =>
          subscription ? (
            deliveries.data.map((row) => (
              <div key={row.subscription.id} className="stack">
                <Steps row={row} />
                <WorkerValue label="Progress" value={row.progress} />
                <WorkerValue label="Result" value={row.result} />
                {row.subscription.kind === 'queue' && (
                  <div className="row">
                    <CancelButton row={row} position={position} />
                  </div>
                )}
              </div>
            ))
          ) : (
            <>
              <ul className="delivery-list stack" aria-label="Deliveries of the event">
                {outcomesOf(deliveries)
                  .filter(hasRow)
                  .map((row) => (
                    <Outcome key={row.subscription.id} row={row} />
                  ))}
              </ul>
              <GroupLines lines={lines} position={position} />
              <p className="muted small">
                {summaryOf(deliveries)}{' '}
                {deliveries.nextCursor && 'The event’s page lists them all.'}
              </p>
            </>
          )
        }
      </Loaded>
      {subscription && <HiddenContents />}
    </Section>
  );
}

/** A button that leads to an event's page, if the key may open that. */
export function OpenEventButton({ position }: { position: EventPosition }) {
  const { topic, partition, offset } = position;
  return (
    useSession().readsTopic(topic) && (
      <Link
        className="button small"
        to="/topics/$topic/events/$partition/$offset"
        params={{ topic, partition: String(partition), offset: String(offset) }}
      >
        Open the event
      </Link>
    )
  );
}

/** A button that leads to an event's timeline, if the key may see that. */
export function TimelineButton({ messageId: id }: { messageId?: string }) {
  if (!useSession().can('inspect') || !id) return null;
  return (
    <Link className="button small" to="/timelines" search={{ id }}>
      Timeline
    </Link>
  );
}

interface Props {
  position: EventPosition;
  /** What a list knows about the event, even if the key may not read it. */
  known?: { type: string; eventId: string; messageId: string };
  /** Narrows the deliveries to this subscription, and shows its attempts. */
  subscription?: string;
  onClose: () => void;
  /** Follows the payload. */
  children?: ReactNode;
}

/** An event beside a list: its payload, what became of it, and its attributes. */
export function EventPanel({ position, known, subscription, onClose, children }: Props) {
  const { can, readsTopic } = useSession();
  const { stored, show } = useStoredEvent(position, known?.messageId);
  const id = known?.eventId ?? stored?.event['id'];
  return (
    <SidePanel
      title={titleOf(known?.type ?? stored?.event['type'], id, position)}
      subtitle={<Subtitle id={id} position={position} />}
      actions={
        <>
          <TimelineButton messageId={stored?.messageId} />
          <OpenEventButton position={position} />
        </>
      }
      onClose={onClose}
    >
      <Section title="Payload">
        {show((found) => (
          <StoredPayload stored={found} />
        ))}
      </Section>
      {children}
      {can('inspect') && readsTopic(position.topic) && (
        <Deliveries position={position} subscription={subscription} />
      )}
      {stored && (
        <Section title="Details">
          <EventDetails of={stored} />
        </Section>
      )}
      {stored && <CopySection {...position} />}
    </SidePanel>
  );
}

/** Names an event in a list of one topic, and opens it in that list's `OpenedEvent`. */
export function EventCell({ type, id, ...place }: Place & { type: string; id?: string }) {
  return (
    <PanelLink param="event" value={positionText(place)}>
      <EventName type={type} id={id} topic={place.topic} />
    </PanelLink>
  );
}

/**
 * The panel of the event that the search parameter `event` names: a log position, then perhaps a
 * topic.
 */
export function OpenedEvent(props: { topic?: string }) {
  const [opened, close] = usePanel('event');
  const place = readPlace(opened);
  const topic = props.topic ?? opened?.split('.').slice(2).join('.');
  return (
    place && topic && <EventPanel key={opened} position={{ topic, ...place }} onClose={close} />
  );
}
