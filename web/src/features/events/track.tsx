import { formatSeconds } from '../../lib/format';
import { ATTEMPTS } from './delivery-words';
import type { EventDelivery } from './queries';
import type { TimeAxis } from './time-axis';

/** The attempts of a subscription, and its next step if that has a time. */
export const marksOf = ({ attempts, next }: Pick<EventDelivery, 'attempts' | 'next'>) => [
  ...attempts.map(({ at, status }) => ({ at, className: `tone-${ATTEMPTS[status][1]}` })),
  ...(next?.at ? [{ at: next.at, className: 'tone-info planned' }] : []),
];

/** The scale that all tracks share. */
export function AxisLabels({ axis }: { axis: TimeAxis }) {
  return (
    <div className="delivery-axis" aria-hidden>
      <svg className="track">
        {axis.ticks.map(({ seconds, x }) => (
          <text key={seconds} x={x} y="12">
            {seconds === 0 ? '0' : `+${formatSeconds(seconds)}`}
          </text>
        ))}
      </svg>
    </div>
  );
}

/** A subscription's steps on the shared axis. The list below it has the same in words. */
export function Track({ row, axis }: { row: EventDelivery; axis: TimeAxis }) {
  const marks = marksOf(row);
  if (marks.length === 0) return null;
  return (
    <svg className="track" aria-hidden>
      <line x2="100%" y1="50%" y2="50%" />
      {axis.ticks.map(({ x }) => (
        <line key={x} x1={x} x2={x} y1="25%" y2="75%" />
      ))}
      {marks.map(({ at, className }, index) => (
        <circle key={index} className={className} cx={axis.xOf(at)} cy="50%" r="5" />
      ))}
    </svg>
  );
}
