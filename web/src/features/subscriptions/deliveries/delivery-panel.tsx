import { useQuery } from '@tanstack/react-query';
import { api, hasStatus, type Schemas } from '../../../api/client';
import {
  Empty,
  Loaded,
  Section,
  SidePanel,
  TabPanels,
  TextView,
  type Closable,
} from '../../../components';
import { formatBytes } from '../../../lib/format';
import { readJson } from '../../../lib/json';
import { EventDetails, Payload, Subtitle, titleOf } from '../../events/event-content';
import type { Place } from '../../events/event-name';
import { EventPanel, OpenEventButton } from '../../events/event-panel';
import { ResendButton } from '../../events/resend-button';
import { Steps } from '../../events/steps';
import { Hidden } from '../../session/needs-scope';
import { useSession } from '../../session/session';
import { subscriptionQuery, type Subscription } from '../queries';
import { RecordSummary, StateChip } from './record';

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
        Rebuilt from the current settings, without signatures and credentials.{' '}
        {!isText && 'The body is binary, and shown in base64. '}
        {facts.bodyTruncated && `This is the start of a body of ${formatBytes(facts.bodyBytes)}.`}
      </p>
    </Section>
  );
}

function Contents({
  delivery,
  attempts,
}: {
  delivery: Delivery;
  attempts: Schemas['AttemptView'][];
}) {
  const { event, id: messageId, request } = delivery;
  const shows = useSession().can('readOutcomes');
  const payload = event ? <Payload event={event} /> : <Empty title="The event has expired." />;
  return (
    <>
      <Section title="Payload">
        {shows ? payload : <Hidden what="Payloads, requests and responses" />}
      </Section>
      <RecordSummary record={delivery} />
      {attempts.length > 0 && (
        <Section title="Attempts">
          <Steps row={{ attempts }} />
        </Section>
      )}
      {shows && request && <Request {...request} />}
      <Section title="Details">
        <EventDetails of={{ ...delivery, event: event ?? {}, messageId }} />
      </Section>
    </>
  );
}

interface Props extends Closable {
  place: Place;
  /** Without it, only a delivery with a recorded attempt is found. */
  messageId?: string;
}

function WebhookPanel({
  subscription,
  place,
  messageId,
  onClose,
}: Props & { subscription: Subscription }) {
  const { id, uid, status } = subscription;
  const { topic = subscription.topic, partition, offset } = place;
  const query = useQuery({
    queryKey: ['delivery', uid, place, messageId],
    queryFn: async ({ signal }) => {
      const at = { query: { topic: place.topic, partition, offset }, signal };
      const { data } = await api('GET', '/v1/subscriptions/{id}/attempts', {
        params: { id },
        ...at,
      });
      const deliveryId = messageId ?? data[0]?.messageId;
      if (!deliveryId) return null;
      const path = '/v1/subscriptions/{id}/deliveries/{deliveryId}';
      return {
        delivery: await api('GET', path, { params: { id, deliveryId }, ...at }),
        attempts: data.filter((each) => each.messageId === deliveryId).toReversed(),
      };
    },
    refetchInterval: (own) => (own.state.data ? REFRESH_MS : false),
    gcTime: 0,
  });
  const { type, eventId, state, event } = query.data?.delivery ?? {};
  return (
    <SidePanel
      title={titleOf(type, eventId, place)}
      subtitle={<Subtitle id={eventId} position={{ topic, partition, offset }} />}
      badges={state && <StateChip state={state} />}
      actions={
        event &&
        status !== 'broken' && (
          <>
            <OpenEventButton position={{ topic, partition, offset }} />
            <ResendButton subscription={subscription} place={place} />
          </>
        )
      }
      onClose={onClose}
    >
      {query.data === null || hasStatus(query.error, 404) ? (
        <Empty title="There is no such delivery.">The attempt log may have dropped it.</Empty>
      ) : (
        <Loaded query={query} what="the delivery">
          {(found) => found && <Contents {...found} />}
        </Loaded>
      )}
    </SidePanel>
  );
}

/** One event on its way to the subscription `id`. Only a webhook has a request and responses. */
export function DeliveryPanel({ id, ...props }: Props & { id: string }) {
  const { place, onClose } = props;
  const query = useQuery(subscriptionQuery(id));
  const subscription = query.data;
  if (!subscription)
    return (
      <SidePanel title="Delivery" onClose={onClose}>
        <Loaded query={query} what="the subscription" />
      </SidePanel>
    );
  if (subscription.kind === 'webhook')
    return <WebhookPanel subscription={subscription} {...props} />;
  return (
    <EventPanel
      position={{ ...place, topic: subscription.topic }}
      subscription={id}
      onClose={onClose}
    />
  );
}
