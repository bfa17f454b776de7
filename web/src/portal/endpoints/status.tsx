import { Chip, type Tone } from '../../components/portable';
import { plural } from '../../lib/format';
import { isPattern } from '../model/type-patterns';
import type { Endpoint } from './queries';

const STATUSES: Record<Endpoint['status'], [Tone, string]> = {
  active: ['good', 'Active'],
  failing: ['warn', 'Failing'],
  paused: ['neutral', 'Paused'],
  disabled: ['bad', 'Disabled'],
};

/** An endpoint's status in one word. */
export function StatusChip({ endpoint }: { endpoint: Endpoint }) {
  const [tone, word] = STATUSES[endpoint.status];
  return (
    <Chip tone={tone} title={endpoint.statusMessage ?? undefined}>
      {word}
    </Chip>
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
export const isStopped = ({ status }: Endpoint): boolean =>
  status === 'paused' || status === 'disabled';
