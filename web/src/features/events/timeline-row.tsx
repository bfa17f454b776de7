import { Link, useSearch } from '@tanstack/react-router';
import { Chip, EventLink, Time } from '../../components';
import { formatSeconds, formatTime, plural } from '../../lib/format';
import { GroupLines, oneRowEach } from '../groups/group-lines';
import { FaultText } from '../subscriptions/detail/fault';
import { meaningOf, STATES, STEPS } from './delivery-words';
import { PanelLink, positionText, typeOrRecordOf } from './event-name';
import type { Timeline } from './queries';
import { ReaderLink } from './reader-link';
import type { TimeAxis } from './time-axis';
import { marksOf } from './track';

type Event = Timeline['data'][number];

const MAX_INDENT = 8;

/** The times that an event's bar spans, in order. */
export const timesOf = ({ at, reminder, deliveries }: Event): string[] =>
  [reminder?.scheduledAt ?? at, at, ...deliveries.flatMap(marksOf).map((mark) => mark.at)].sort();

function Step({ step }: { step: Event['deliveries'][number] }) {
  const { subscription, state, next, attempts, failed } = step;
  const [label, tone] = STATES[state];
  const error = step.error ?? attempts.findLast((attempt) => attempt.error)?.error;
  return (
    <div className="row small">
      <Chip tone={tone} title={meaningOf(step)}>
        {label}
      </Chip>
      <ReaderLink {...subscription} />
      {error && (
        <span className={failed ? 'timeline-error' : 'muted'}>
          {!failed && 'Earlier: '}
          <FaultText {...error} kind={subscription.kind} subscription={subscription.id} />{' '}
          {step.answer}
        </span>
      )}
      {next && (
        <span className="muted">
          {STEPS[next.step]} {next.at && <Time value={next.at} />}
        </span>
      )}
    </div>
  );
}

function Bar({ event, axis }: { event: Event; axis: TimeAxis }) {
  const xs = timesOf(event).map(axis.xOf);
  const own = { at: event.at, className: event.position ? 'tone-neutral' : 'planned' };
  return (
    <svg className={`track tone-${STATES[event.state][1]}`} aria-hidden>
      {axis.ticks.map(({ x }) => (
        <line key={x} x1={x} x2={x} y2="100%" />
      ))}
      <line className="span" x1={xs[0]} x2={xs.at(-1)} y1="50%" y2="50%" />
      {[own, ...event.deliveries.flatMap(marksOf)].map(({ at, className }, index) => (
        <circle key={index} className={className} cx={axis.xOf(at)} cy="50%" r="5" />
      ))}
    </svg>
  );
}

/** An event in the tree: its publisher, its deliveries, and its bar on the time axis. */
export function TimelineRow({
  event,
  axis,
  start,
  services,
}: {
  event: Event;
  axis: TimeAxis;
  start: string;
  /** The consumer groups of queues, by the queue's id. */
  services: ReadonlyMap<string, string | undefined>;
}) {
  const { topic, depth, at, position, reminder, causationId, foldedAfter, publishedBy } = event;
  const type = typeOrRecordOf({ ...event, id: event.eventId });
  const source = event.source !== `/topics/${topic}` && event.source;
  const publisher = publishedBy ? (services.get(publishedBy) ?? publishedBy) : source;
  const { lines, hasRow } = oneRowEach(event.groups, event.deliveries);
  const seconds = (Date.parse(at) - Date.parse(start)) / 1000;
  const { id, tenant } = useSearch({ from: '/app/timelines' });
  const unfolded = { id, tenant, view: 'all', from: event.messageId };
  return (
    <li className="timeline-row" aria-level={depth + 1}>
      <div className="timeline-branch">
        {Array.from({ length: Math.min(depth, MAX_INDENT) }, (_, level) => (
          <i key={level} />
        ))}
        <div>
          <div className="row">
            <strong>
              {position ? (
                <PanelLink param="event" value={`${positionText(position)}.${topic}`}>
                  {type}
                </PanelLink>
              ) : (
                type
              )}
            </strong>
            <span className="muted small">
              {publisher && `by ${publisher} `}in {topic}
              {event.tenant && ` for ${event.tenant}`}
              {event.copies > 1 && `, stored ${event.copies} times`}
              {depth > MAX_INDENT && `, at depth ${depth}`}
            </span>
          </div>
          {event.excerpt && <code className="muted truncate">{event.excerpt}</code>}
          {depth === 0 && causationId && (
            <p className="muted small">
              <Link to="/timelines" search={{ id: causationId }}>
                Its cause
              </Link>{' '}
              is not in this timeline.
            </p>
          )}
          {reminder && (
            <div className="row small">
              <Chip tone={reminder.error ? 'bad' : position ? 'warn' : 'info'}>
                Reminder {reminder.error ? 'failed' : position ? 'fired' : 'scheduled'}
              </Chip>
              {reminder.error ?? <Time value={at} />}
            </div>
          )}
          {event.deliveries.filter(hasRow).map((step) => (
            <Step key={step.subscription.id} step={step} />
          ))}
          {position && event.moreDeliveries > 0 && (
            <EventLink position={{ topic, ...position }}>
              {plural(event.moreDeliveries, 'more subscription')}
            </EventLink>
          )}
          {position && <GroupLines lines={lines} position={{ topic, ...position }} />}
          {position && event.moreGroups > 0 && (
            <EventLink position={{ topic, ...position }}>
              {plural(event.moreGroups, 'more consumer group')}
            </EventLink>
          )}
          {foldedAfter > 0 && (
            <Link className="button small" to="/timelines" search={unfolded}>
              Show {plural(foldedAfter, 'more event')}
            </Link>
          )}
        </div>
      </div>
      <time className="muted small nowrap" dateTime={at} title={formatTime(at)}>
        +{formatSeconds(seconds)}
      </time>
      <Bar event={event} axis={axis} />
    </li>
  );
}
