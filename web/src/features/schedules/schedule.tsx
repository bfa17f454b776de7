import type { Schemas } from '../../api/client';
import { formatTime } from '../../lib/format';

/** A schedule with its next runs and its last one. */
export type Schedule = Schemas['ScheduleView'];

/** The first part of the keys of all queries for schedules. */
export const QUERY_KEY = 'schedules';

/** Names a schedule in a request. Each tenant has its own ids. */
export const addressOf = ({ id, tenant }: Pick<Schedule, 'id' | 'tenant'>) => ({
  params: { id },
  query: { tenant: tenant || undefined },
});

function inZone(time: string, timezone: string): string {
  try {
    return formatTime(time, timezone);
  } catch {
    // An old browser lacks the newest zones.
    return `${formatTime(time, 'UTC')} UTC`;
  }
}

/** Runs in the schedule's own time zone, in which its cron expression is written. */
export function Runs({ times, timezone }: { times: readonly string[]; timezone: string }) {
  return times.map((time) => (
    <div key={time} className="nowrap">
      <time dateTime={time} title={time}>
        {inZone(time, timezone)}
      </time>
    </div>
  ));
}
