import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { hasStatus } from '../../api/client';
import { Chip, Id, Loaded, Name, Section, SidePanel, Table, type Column } from '../../components';
import { useSession } from '../session/session';
import { CancelButton } from './cancel-button';
import { EventDetails, StoredPayload, titleOf, useStoredEvent } from './event-content';
import { EventName, PanelLink, placeText, readPlace, usePanel, type Place } from './event-name';
import { isMatch, STATES, summaryOf } from './fate-words';
import { fateQuery, type EventPosition, type SubscriptionFate } from './queries';
import { Steps } from './steps';

const COLUMNS: Column<SubscriptionFate>[] = [
  {
    header: 'Subscription',
    wide: true,
    cell: ({ subscription: { id, tenant } }) => (
      <Link to="/subscriptions/$id" params={{ id }}>
        <Name title={id} detail={tenant} />
      </Link>
    ),
  },
  {
    header: 'Status',
    cell: ({ state }) => <Chip tone={STATES[state][1]}>{STATES[state][0]}</Chip>,
  },
  { header: 'Attempts', numeric: true, cell: ({ attempts }) => attempts.length || '–' },
];

/** The short form of an event's fate: the subscriptions that want it, or the attempts of one. */
function Deliveries({ position, subscription }: Pick<Props, 'position' | 'subscription'>) {
  const query = useQuery(fateQuery(position, { subscription }));
  if (hasStatus(query.error, 404)) return null;
  return (
    <Section title={subscription ? 'Attempts' : 'Deliveries'}>
      <Loaded query={query} what="the deliveries">
        {(fate) =>
          subscription ? (
            fate.data.map((row) => (
              <div key={row.subscription.id} className="stack">
                <Steps row={row} />
                {row.subscription.kind === 'queue' && (
                  <div className="row">
                    <CancelButton row={row} position={position} />
                  </div>
                )}
              </div>
            ))
          ) : (
            <>
              {fate.data.some(isMatch) && (
                <Table
                  label="Deliveries of the event"
                  columns={COLUMNS}
                  rows={fate.data.filter(isMatch)}
                  rowKey={(row) => row.subscription.id}
                />
              )}
              <p className="muted small">{summaryOf(fate)}</p>
            </>
          )
        }
      </Loaded>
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

interface Props {
  position: EventPosition;
  /** What a list knows about the event, even if the key may not read it. */
  known?: { type: string; eventId: string; messageId: string };
  /** Narrows the deliveries to this subscription, and shows its attempts. */
  subscription?: string;
  actions?: ReactNode;
  onClose: () => void;
  /** Follows the payload. */
  children?: ReactNode;
}

/** An event beside a list: its payload, what became of it, and its attributes. */
export function EventPanel({ position, known, subscription, actions, onClose, children }: Props) {
  const { can, readsTopic } = useSession();
  const { stored, show } = useStoredEvent(position, known?.messageId);
  const id = known?.eventId ?? stored?.event['id'];
  return (
    <SidePanel
      title={titleOf(known?.type ?? stored?.event['type'])}
      subtitle={typeof id === 'string' && <Id value={id} label="Copy the event's id" />}
      actions={
        <>
          <OpenEventButton position={position} />
          {actions}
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
      {can('manage') && readsTopic(position.topic) && (
        <Deliveries position={position} subscription={subscription} />
      )}
      {stored && (
        <Section title="Details">
          <EventDetails {...stored} />
        </Section>
      )}
    </SidePanel>
  );
}

/** Names an event in a list of one topic, and opens it in that list's `OpenedEvent`. */
export function EventCell({ type, id, ...place }: Place & { type: string; id?: string }) {
  return (
    <PanelLink param="event" value={placeText(place)}>
      <EventName type={type} id={id} />
    </PanelLink>
  );
}

/** The panel of the topic's event that the search parameter `event` names, if any. */
export function OpenedEvent({ topic }: { topic: string }) {
  const [opened, close] = usePanel('event');
  const place = readPlace(opened);
  return place && <EventPanel key={opened} position={{ topic, ...place }} onClose={close} />;
}
