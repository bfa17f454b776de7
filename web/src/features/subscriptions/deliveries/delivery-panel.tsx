import { useQuery } from '@tanstack/react-query';
import { api, hasStatus, type Schemas } from '../../../api/client';
import {
  Chip,
  Empty,
  Id,
  Loaded,
  Section,
  SidePanel,
  TabPanels,
  TextView,
  type Closable,
} from '../../../components';
import { formatBytes } from '../../../lib/format';
import { readJson } from '../../../lib/json';
import { EventDetails, Payload, titleOf } from '../../events/event-content';
import type { Place } from '../../events/event-name';
import { EventPanel, OpenEventButton } from '../../events/event-panel';
import { ATTEMPTS } from '../../events/fate-words';
import { ResendButton } from '../../events/resend-button';
import { Steps } from '../../events/steps';
import { subscriptionQuery, type Subscription } from '../queries';

type Delivery = Schemas['DeliveryView'];

const REFRESH_MS = 3_000;

function Request({ method, url, headers, body, ...facts }: NonNullable<Delivery['request']>) {
  const head = [`${method} ${url}`, ...headers.map(({ name, value }) => `${name}: ${value}`)];
  const isText = facts.bodyEncoding === 'utf8';
  return (
    <Section title="Request">
      <TabPanels
        label="Parts of the request"
        tabs={{
          Headers: <TextView label="Request headers" text={head.join('\n')} />,
          Body: (
            <TextView
              label="Request body"
              text={body}
              json={isText && readJson(body).value !== undefined}
            />
          ),
        }}
      />
      <p className="muted small">
        Rebuilt from the present settings, without signatures and credentials.{' '}
        {!isText && 'The body is binary, and shown in base64. '}
        {facts.bodyTruncated && `This is the start of a body of ${formatBytes(facts.bodyBytes)}.`}
      </p>
    </Section>
  );
}

function Contents({ delivery }: { delivery: Delivery }) {
  const { event, messageId, request, attempts, partition, offset } = delivery;
  return (
    <>
      <Section title="Payload">
        {event ? <Payload event={event} /> : <Empty title="The event has expired." />}
      </Section>
      <Section title="Attempts">
        <Steps row={{ attempts }} />
      </Section>
      {request && <Request {...request} />}
      {messageId && (
        <Section title="Details">
          <EventDetails event={event ?? {}} {...{ messageId, partition, offset }} />
        </Section>
      )}
    </>
  );
}

function WebhookPanel({
  subscription,
  place,
  onClose,
}: Closable & { subscription: Subscription; place: Place }) {
  const { id, uid, status } = subscription;
  const { topic = subscription.topic, partition, offset } = place;
  const query = useQuery({
    queryKey: ['delivery', uid, place],
    queryFn: ({ signal }) =>
      api('GET', '/v1/subscriptions/{id}/deliveries/{partition}/{offset}', {
        params: { id, partition, offset },
        query: { topic: place.topic },
        signal,
      }),
    refetchInterval: ({ state }) => (state.data ? REFRESH_MS : false),
    gcTime: 0,
  });
  const { type, eventId, attempts, expired = true } = query.data ?? {};
  const last = attempts?.at(-1);
  return (
    <SidePanel
      title={titleOf(type)}
      subtitle={eventId && <Id value={eventId} label="Copy the event's id" />}
      badges={last && <Chip tone={ATTEMPTS[last.status][1]}>{ATTEMPTS[last.status][0]}</Chip>}
      actions={
        !expired &&
        status !== 'broken' && (
          <>
            <OpenEventButton position={{ topic, partition, offset }} />
            <ResendButton subscription={subscription} place={place} />
          </>
        )
      }
      onClose={onClose}
    >
      {hasStatus(query.error, 404) ? (
        <Empty title="There is no such delivery.">The attempt log may have dropped it.</Empty>
      ) : (
        <Loaded query={query} what="the delivery">
          {(delivery) => <Contents delivery={delivery} />}
        </Loaded>
      )}
    </SidePanel>
  );
}

/** One event on its way to the subscription `id`. Only a webhook has a request and responses. */
export function DeliveryPanel({ id, place, onClose }: Closable & { id: string; place: Place }) {
  const query = useQuery(subscriptionQuery(id));
  const subscription = query.data;
  if (!subscription)
    return (
      <SidePanel title="Delivery" onClose={onClose}>
        <Loaded query={query} what="the subscription">
          {() => null}
        </Loaded>
      </SidePanel>
    );
  if (subscription.kind === 'webhook')
    return <WebhookPanel subscription={subscription} place={place} onClose={onClose} />;
  return (
    <EventPanel
      position={{ ...place, topic: subscription.topic }}
      subscription={id}
      onClose={onClose}
    />
  );
}
