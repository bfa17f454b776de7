import { TextView, Time } from '../../components';
import { formatSeconds } from '../../lib/format';
import { FaultText } from '../subscriptions/detail/fault';
import { ATTEMPTS, STEPS } from './delivery-words';
import type { EventDelivery } from './queries';
import { StackTrace } from './stack-trace';
import './events.css';

const TRIGGERS = { schedule: '', probe: 'probe', operation: 'on request' };

function AttemptStep({
  attempt,
  isLast,
  of,
}: {
  attempt: EventDelivery['attempts'][number];
  isLast: boolean;
  of?: EventDelivery['subscription'];
}) {
  const { at, status, responseStatus, durationMs, trigger, error, debug } = attempt;
  const [label, tone] = ATTEMPTS[status];
  const facts = [
    responseStatus && `HTTP ${responseStatus}`,
    durationMs !== null && formatSeconds(durationMs / 1000),
    TRIGGERS[trigger],
    debug?.worker && `worker ${debug.worker}`,
  ];
  const fault = error && <FaultText {...error} kind={of?.kind} subscription={of?.id} />;
  const details = debug?.stack ?? error?.answer;
  return (
    <li className={`tone-${tone}`}>
      <div className="spread">
        <span>
          <strong>{label}</strong>{' '}
          <span className="muted">{facts.filter(Boolean).join(' · ')}</span>
        </span>
        <Time value={at} />
      </div>
      {error && details ? (
        <details open={isLast}>
          <summary>{fault}</summary>
          {debug?.stack ? (
            <StackTrace stack={debug.stack} />
          ) : (
            <TextView text={details} label="The start of the response" />
          )}
        </details>
      ) : (
        fault
      )}
    </li>
  );
}

/** A subscription's attempts, oldest first, and its next step. */
export function Steps({ row }: { row: Pick<EventDelivery, 'attempts'> & Partial<EventDelivery> }) {
  const { attempts, next } = row;
  if (attempts.length === 0 && !next) return null;
  return (
    <ol className="delivery-steps small">
      {attempts.map((attempt, index) => (
        <AttemptStep
          key={index}
          attempt={attempt}
          of={row.subscription}
          isLast={attempt === attempts.findLast(({ error }) => error)}
        />
      ))}
      {next && (
        <li className="tone-info planned spread">
          <span>
            {STEPS[next.step]} {next.at && <Time value={next.at} relative planned />}
          </span>
          {next.at && <Time value={next.at} />}
        </li>
      )}
    </ol>
  );
}
