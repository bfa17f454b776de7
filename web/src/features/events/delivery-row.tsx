import { Link } from '@tanstack/react-router';
import { Chip, EventLink } from '../../components';
import { useSession } from '../session/session';
import { FaultText } from '../subscriptions/detail/fault';
import { nounsOf } from '../subscriptions/kinds';
import { CancelButton } from './cancel-button';
import { meaningOf, STATES } from './delivery-words';
import { positionText } from './event-name';
import { MatchReason } from './match-reason';
import type { EventPosition, EventDelivery } from './queries';
import { ReaderLink } from './reader-link';
import { ResendButton } from './resend-button';
import { Steps } from './steps';
import type { TimeAxis } from './time-axis';
import { Track } from './track';

/** Whether the subscription is a webhook or a queue that is not going to get the event anyway. */
const canResend = ({ subscription: { kind, status }, match, ...row }: EventDelivery): boolean =>
  (kind === 'webhook' || kind === 'queue') &&
  status !== 'broken' &&
  !['unknown', 'other-tenant'].includes(match.result) &&
  row.finished &&
  row.next?.step !== 'retry';

interface RowProps {
  row: EventDelivery;
  /** Null: the topic no longer has the event. */
  messageId: string | null;
  position: EventPosition;
}

function Causes({ row, messageId, position }: RowProps) {
  const { state, hasDeadLetter, waitsForOffset, supersededByOffset, hasEarlierAttempts } = row;
  const params = { id: row.subscription.id };
  const { one, many } = nounsOf(row.subscription.kind);
  const event = { partition: String(position.partition), offset: String(position.offset) };
  return (
    <>
      {hasDeadLetter && (
        <Link
          to={`/subscriptions/$id/${many}`}
          params={params}
          search={{
            state: 'dead',
            letter: messageId ? `${messageId}~${positionText(position)}` : undefined,
          }}
        >
          Open the dead {one}
        </Link>
      )}
      {waitsForOffset !== undefined && (
        <EventLink position={{ ...position, offset: waitsForOffset }} subscription={params.id}>
          Open the earlier event
        </EventLink>
      )}
      {supersededByOffset !== undefined && (
        <EventLink position={{ ...position, offset: supersededByOffset }} subscription={params.id}>
          Open the later event
        </EventLink>
      )}
      {state === 'retrying' && (
        <Link to={`/subscriptions/$id/${many}`} search={{ state }} params={params}>
          Retrying {many}
        </Link>
      )}
      {state === 'expired' && (
        <Link to="/subscriptions/$id/gaps" params={params}>
          Gaps
        </Link>
      )}
      {row.file && (
        <Link to="/subscriptions/$id/files" params={params}>
          Files
        </Link>
      )}
      {hasEarlierAttempts && (
        <Link to="/subscriptions/$id/attempts" params={params} search={event}>
          Earlier attempts
        </Link>
      )}
    </>
  );
}

/** A worker's progress or result, if there is one. */
export function WorkerValue({ label, value }: { label: string; value: unknown }) {
  if (value === undefined) return null;
  const json = JSON.stringify(value);
  return (
    <details className="small" open={json.length < 500}>
      <summary>{label}</summary>
      <code>{json}</code>
    </details>
  );
}

/** What became of the event in one subscription. */
export function DeliveryRow({ row, position, messageId, axis }: RowProps & { axis: TimeAxis }) {
  const { id, kind, tenant, status, consumerGroup } = row.subscription;
  const [label, tone] = STATES[row.state];
  // To send what a subscription has not asked for is as much as changing its filter.
  const maySend = useSession().can('manage') || row.match.result === 'matched';
  return (
    <li className="delivery-row" aria-label={consumerGroup ?? id}>
      <div className="stack">
        <div className="row">
          <h3>
            <ReaderLink {...row.subscription} />
          </h3>
          <Chip tone={tone}>{label}</Chip>
          <span className="muted small">
            {[consumerGroup ? 'consumer group' : kind, tenant, status !== 'active' && status]
              .filter(Boolean)
              .join(' · ')}
          </span>
        </div>
        <MatchReason row={row} />
        <div className="row small">
          <Causes row={row} messageId={messageId} position={position} />
          {kind === 'queue' && <CancelButton row={row} position={position} />}
          {maySend && canResend(row) && (
            <ResendButton
              subscription={row.subscription}
              place={position}
              label={row.reason === 'not-matched' ? 'Send anyway' : 'Resend'}
            />
          )}
        </div>
      </div>
      <div className="stack">
        <Track row={row} axis={axis} />
        <p className="small">{meaningOf(row)}</p>
        {row.error && row.attempts.length === 0 && (
          <p className="small">
            <FaultText {...row.error} kind={kind} subscription={id} />
          </p>
        )}
        <WorkerValue label="Progress" value={row.progress} />
        <WorkerValue label="Result" value={row.result} />
        {row.resultError && <p className="small">{row.resultError}</p>}
        <Steps row={row} />
        {row.file && <code>{row.file.url}</code>}
      </div>
    </li>
  );
}
