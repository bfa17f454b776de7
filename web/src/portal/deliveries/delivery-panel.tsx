import { useMutation, useQuery } from '@tanstack/react-query';
import {
  Button,
  Facts,
  Failure,
  Icon,
  Id,
  Loaded,
  Notice,
  Section,
  SidePanel,
  TextView,
  Time,
  type Closable,
} from '../../components/portable';
import { formatBytes, formatSeconds } from '../../lib/format';
import { readJson } from '../../lib/json';
import { REFRESH_MS, titleOf, useEndpoints } from '../endpoints/queries';
import { isStopped } from '../endpoints/status';
import { hrefOf } from '../route';
import { api, useSession } from '../session';
import { DeliveryStatus, hasNextAttempt, NextStep, Outcome } from './outcome';
import { expectAttempts, type Delivery } from './queries';

type Request = NonNullable<Delivery['request']>;
type Tried = Delivery['attempts'][number];

const isJson = (text: string) => readJson(text).value !== undefined;

function Payload({ body, bodyEncoding, bodyBytes, bodyTruncated }: Request) {
  return (
    <>
      <TextView label="Payload" text={body} json={bodyEncoding === 'utf8' && isJson(body)} />
      {bodyEncoding === 'base64' && <p className="muted small">Binary, shown in Base64.</p>}
      {bodyTruncated && (
        <p className="muted small">Truncated. The full size is {formatBytes(bodyBytes)}.</p>
      )}
    </>
  );
}

function AttemptItem({ attempt, open }: { attempt: Tried; open: boolean }) {
  const { at, manual, durationMs, error } = attempt;
  const body = error?.responseBody;
  return (
    <details className="attempt" open={open}>
      <summary>
        <Icon name="right" />
        <Outcome attempt={attempt} />
        <span className="muted">
          {durationMs !== null && formatSeconds(durationMs / 1000)} {manual && '· Resent'}
        </span>
        <Time value={at} zoned />
      </summary>
      <p>
        {error?.message ?? 'Your endpoint accepted the event. Only failures keep their response.'}
      </p>
      {body && <TextView label="Response body" text={body} json={isJson(body)} />}
    </details>
  );
}

function RequestHead({ method, url, headers }: Request) {
  const lines = headers
    // It names the software behind the company's portal.
    .filter(({ name }) => name !== 'user-agent')
    .map(({ name, value }) => `${name}: ${value}`);
  return (
    <Section title="Request">
      <TextView label="Request headers" text={[`${method} ${url}`, ...lines].join('\n')} />
      <p className="muted small">
        Shown with the endpoint’s current settings. Signatures and credentials are hidden.
      </p>
    </Section>
  );
}

function Details({ expired, request, attempts }: Delivery) {
  return (
    <>
      <Section title="Payload">
        {request ? (
          <Payload {...request} />
        ) : (
          <p className="muted">
            {expired ? 'This event is too old. Its payload is gone.' : 'Not available right now.'}
          </p>
        )}
      </Section>
      <Section title="Attempts">
        {attempts.length === 0 && <p className="muted">No attempt is recorded.</p>}
        <div className="attempts" hidden={attempts.length === 0}>
          {attempts.toReversed().map((attempt, index) => (
            <AttemptItem
              key={attempt.at}
              attempt={attempt}
              open={index === 0 && attempt.error !== null}
            />
          ))}
        </div>
      </Section>
      {request && <RequestHead {...request} />}
    </>
  );
}

/** One event on its way to the endpoint `id`: payload, attempts with responses, and request. */
export function DeliveryPanel({
  onClose,
  ...params
}: Closable & { id: string; deliveryId: string }) {
  const { readOnly } = useSession();
  const endpoint = useEndpoints().data?.all.find(({ id }) => id === params.id);
  const resend = useMutation({
    // The variable is the time of the last attempt before it.
    mutationFn: (_after?: string) =>
      api('POST', '/v1/portal/endpoints/{id}/deliveries/{deliveryId}/resend', { params }),
    onSuccess: expectAttempts,
  });
  const query = useQuery({
    queryKey: ['delivery', params],
    queryFn: () => api('GET', '/v1/portal/endpoints/{id}/deliveries/{deliveryId}', { params }),
    refetchInterval: ({ state }) => state.data !== undefined && REFRESH_MS,
  });
  const delivery = query.data;
  const last = delivery?.attempts.at(-1);
  return (
    <SidePanel
      title={delivery?.type ?? 'Delivery'}
      badges={delivery && <DeliveryStatus {...delivery} />}
      actions={
        !readOnly &&
        delivery?.expired === false &&
        !['waiting', 'delayed', 'running'].includes(delivery.state) && (
          <Button icon="replay" busy={resend.isPending} onClick={() => resend.mutate(last?.at)}>
            Resend
          </Button>
        )
      }
      onClose={onClose}
    >
      <Failure error={resend.error} />
      {resend.data && resend.variables === last?.at && (
        <Notice>
          {resend.data.events === 0
            ? 'The event is already on its way.'
            : endpoint && isStopped(endpoint)
              ? 'The event will be sent again when the endpoint is active.'
              : 'The event is being sent again. Its attempt appears here in a few seconds.'}
        </Notice>
      )}
      <Loaded query={query} what="the delivery">
        {(found) => (
          <>
            <Facts
              facts={{
                Endpoint: endpoint && (
                  <a href={hrefOf(`/endpoints/${endpoint.id}`)}>{titleOf(endpoint)}</a>
                ),
                'Last attempt': last && (
                  <>
                    <Outcome attempt={last} /> {last.error?.message}
                  </>
                ),
                'Next attempt': hasNextAttempt(found) && <NextStep {...found} />,
                Key: found.key,
                'Event ID': found.eventId && <Id value={found.eventId} label="Copy the event ID" />,
                'webhook-id': found.messageId && (
                  <Id value={found.messageId} label="Copy the webhook-id" />
                ),
              }}
            />
            <Details {...found} />
          </>
        )}
      </Loaded>
    </SidePanel>
  );
}
