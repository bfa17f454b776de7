import { CatchBoundary } from '@tanstack/react-router';
import { Button, Empty, Failure, ListChanged, Loaded, Panel, Table } from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { useSession } from '../session/session';
import { clockTime, show, subscriptionCharts, topicCharts, type Chart } from './charts';
import { Plot } from './plot';
import type { Point } from './queries';
import { RangeSelect, useSeries } from './range';
import './start.css';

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
      <div className="plots">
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
        empty={<Empty title="No activity in this period." />}
      />
      <ListChanged {...steady} />
    </>
  );
}

interface ActivityProps {
  topic?: string;
  subscription?: string;
  /** The page has a `RangeSelect` of its own, above its figures. */
  rangeAbove?: boolean;
}

/**
 * The panel "Activity": rates, latency and backlog of a subscription, a topic, or everything.
 * It uses the search parameters `range` and `plots`, and is absent for a key that may not inspect.
 */
export function ActivityPlots({ topic, subscription, rangeAbove }: ActivityProps) {
  const { can } = useSession();
  const enabled = can('inspect');
  const [view, setView] = useParam('plots');
  const series = useSeries({ topic, subscription });
  if (!enabled) return null;
  const charts = subscription ? subscriptionCharts : topicCharts;
  const asTable = view === 'table';
  const View = asTable ? Minutes : Plots;
  const actions = (
    <>
      {!rangeAbove && <RangeSelect />}
      <Button variant="quiet" onClick={() => setView(asTable ? undefined : 'table')}>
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
