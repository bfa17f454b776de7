import { useQuery } from '@tanstack/react-query';
import { SelectField } from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSession } from '../session/session';
import { seriesQuery } from './queries';

const RANGES = [
  { name: '15m', label: 'Last 15 minutes', seconds: 900 },
  { name: '1h', label: 'Last hour', seconds: 3600 },
  { name: '3h', label: 'Last 3 hours', seconds: 10_800 },
  { name: '12h', label: 'Last 12 hours', seconds: 43_200 },
] as const;

/** The time range of a page's figures and plots: the search parameter `range`. */
export function useRange(): (typeof RANGES)[number] {
  const [name] = useParam('range');
  return RANGES.find((each) => each.name === name) ?? RANGES[1];
}

/** The minutes of the page's range. Figures and plots that both use it show the same minutes. */
export function useSeries({ topic, subscription }: { topic?: string; subscription?: string } = {}) {
  const filter = subscription ? { subscription } : { topic };
  const query = seriesQuery({ ...filter, rangeSeconds: useRange().seconds });
  return useQuery({ ...query, enabled: useSession().can('inspect') });
}

/** Chooses the page's time range. */
export function RangeSelect() {
  const [, setRange] = useParam('range');
  return (
    <SelectField
      hideLabel
      label="Time range"
      value={useRange().name}
      onChange={setRange}
      options={Object.fromEntries(RANGES.map(({ name, label }) => [name, label]))}
    />
  );
}
