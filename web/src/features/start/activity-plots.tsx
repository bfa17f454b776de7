import { useQuery } from '@tanstack/react-query';
import { CatchBoundary } from '@tanstack/react-router';
import {
  Button,
  Empty,
  Failure,
  ListChanged,
  Loaded,
  Panel,
  SelectField,
  Table,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { useSession } from '../session/session';
import { clockTime, show, subscriptionCharts, topicCharts, type Chart } from './charts';
import { Plot } from './plot';
import { seriesQuery, type Point } from './queries';
import './start.css';

const RANGES = [
  { name: '15m', label: 'Last 15 minutes', seconds: 900 },
  { name: '1h', label: 'Last hour', seconds: 3600 },
  { name: '3h', label: 'Last 3 hours', seconds: 10_800 },
  { name: '12h', label: 'Last 12 hours', seconds: 43_200 },
] as const;

interface ViewProps {
  charts: readonly Chart[];
  points: readonly Point[];
}

const NoPlots = ({ error }: { error: unknown }) => (
  <Failure error={error} title="Could not draw the plots." />
);

function Plots({ charts, points }: ViewProps) {
  return (
    <CatchBoundary getResetKey={() => points.length} errorComponent={NoPlots}>
      <div className="columns plots">
        {charts.map((chart) => (
          <Plot key={chart.title} chart={chart} points={points} />
        ))}
      </div>
    </CatchBoundary>
  );
}

function Minutes({ charts, points }: ViewProps) {
  const active = points.filter((point) =>
    charts.some(({ lines }) => lines.some(({ field }) => point[field])),
  );
  const steady = useSteadyRows(active.toReversed(), ({ at }) => at, String(points.length));
  const figures = charts.flatMap((chart) =>
    chart.lines.map(({ field, label }) => ({
      header: label,
      numeric: true,
      cell: (point: Point) => show(chart, point[field]),
    })),
  );
  return (
    <>
      <Table
        label="Minutes with activity"
        columns={[{ header: 'Minute', cell: ({ at }: Point) => clockTime(at) }, ...figures]}
        rows={steady.rows}
        rowKey={({ at }) => at}
        empty={<Empty title="No activity in this time." />}
      />
      <ListChanged {...steady} />
    </>
  );
}

/**
 * The panel "Activity": rates, latency and lag of a subscription, a topic, or everything. It uses
 * the search parameters `range` and `plots`, and is absent for a key without the scope `manage`.
 */
export function ActivityPlots({ topic, subscription }: { topic?: string; subscription?: string }) {
  const { can, tenant } = useSession();
  const enabled = can('manage');
  const [name, setRange] = useParam('range');
  const [view, setView] = useParam('plots');
  const range = RANGES.find((each) => each.name === name) ?? RANGES[1];
  const filter = subscription ? { subscription } : { topic };
  const series = useQuery({ ...seriesQuery({ ...filter, rangeSeconds: range.seconds }), enabled });
  if (!enabled) return null;
  const charts = (subscription ? subscriptionCharts : topicCharts).filter(
    ({ lines }) => tenant === null || lines.every(({ field }) => field !== 'lag'),
  );
  const asTable = view === 'table';
  const View = asTable ? Minutes : Plots;
  const actions = (
    <>
      <SelectField
        hideLabel
        label="Time range"
        value={range.name}
        onChange={setRange}
        options={Object.fromEntries(RANGES.map((each) => [each.name, each.label]))}
      />
      <Button onClick={() => setView(asTable ? undefined : 'table')}>
        {asTable ? 'Show plots' : 'Show as table'}
      </Button>
    </>
  );
  return (
    <Panel title="Activity" actions={actions}>
      <div className="plots-room stack">
        <Loaded query={series} what="the activity">
          {({ data }) => <View charts={charts} points={data} />}
        </Loaded>
      </div>
    </Panel>
  );
}
