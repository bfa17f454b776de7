import { Chip, type Tone } from '../../components/portable';
import { formatCount, plural } from '../../lib/format';
import { isPattern } from '../model/type-patterns';
import { useProgress, type Endpoint, type Progress } from './queries';

const STATUSES: Record<Endpoint['status'], [Tone, string]> = {
  active: ['good', 'Active'],
  failing: ['warn', 'Failing'],
  paused: ['neutral', 'Paused'],
  disabled: ['bad', 'Disabled'],
};

/** An endpoint's status in one word, and the events that are dead. */
export function StatusChip({ endpoint }: { endpoint: Endpoint }) {
  const progress = useProgress(endpoint.id).data;
  // The progress is newer than the status, which follows a periodic check.
  const latest = progress?.failingSince ? 'failing' : 'active';
  const [tone, word] = STATUSES[progress && !isStopped(endpoint) ? latest : endpoint.status];
  return (
    <span className="cell-row">
      <Chip tone={tone}>{word}</Chip>
      {progress && progress.dead > 0 && <Chip tone="bad">{formatCount(progress.dead)} dead</Chip>}
    </span>
  );
}

/** Which events an endpoint gets, in a few words. */
export function eventsOf({ eventTypes, customFilter, limited }: Endpoint): string {
  if (limited) return 'Some events';
  if (eventTypes?.some(isPattern))
    return eventTypes.length > 2
      ? `${eventTypes.length} types and patterns`
      : eventTypes.join(', ');
  if (eventTypes) return plural(eventTypes.length, 'event type');
  return customFilter ? 'Custom selection' : 'All events';
}

/** Whether events wait until the customer resumes or enables the endpoint. */
export const isStopped = ({ status }: Pick<Endpoint, 'status'>): boolean =>
  status === 'paused' || status === 'disabled';

/** Begins a sentence with a count: "At least 3 events wait". */
export const countOfEvents = (
  { events, isExact }: Progress['waiting'],
  one: string,
  many?: string,
): string => `${isExact ? '' : 'At least '}${plural(events, one, many)}`;
