import type { Schemas } from '../../api/client';
import { Chip } from '../../components';
import { formatShare } from '../../lib/format';

/** A batch job: work on a fixed range of a topic's events. */
export type Job = Schemas['BatchJobView'];

/** The first part of the keys of all queries about jobs. */
export const QUERY_KEY = 'jobs';

/** How often a page asks for the progress of running jobs. */
export const REFRESH_MS = 2_000;

/** The names of a job's statuses. */
export const STATUSES = {
  running: 'Running',
  done: 'Done',
  failed: 'Failed',
  cancelled: 'Cancelled',
};

const TONES = { running: 'info', done: 'good', failed: 'bad', cancelled: 'neutral' } as const;

/** A job's status, and whether it has missed events. */
export function JobChips({ status, error, gaps }: Job) {
  return (
    <span className="row">
      {status === 'running' && error ? (
        <Chip tone="bad" title={error.message}>
          Failing
        </Chip>
      ) : (
        <Chip tone={TONES[status]}>{STATUSES[status]}</Chip>
      )}
      {gaps.count > 0 && <Chip tone="warn">Missed events</Chip>}
    </span>
  );
}

/** The finished share of a job. A tenant's key sees slices, but no offsets. */
export function progressOf({ offsets, slices }: Job): string {
  const { done, total } = offsets ?? slices;
  return formatShare(total === 0 ? 1 : done / total);
}
