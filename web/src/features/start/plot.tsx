import { useEffect, useRef, useState } from 'react';
import UPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { useTheme } from '../../hooks/use-theme';
import { clockTime, show, type Chart } from './charts';
import { plotData, plotOptions } from './plot-options';
import type { Point } from './queries';

/** Draws into `host`, and follows its size and the theme. `pointed` is the index under the pointer. */
function usePlot(chart: Chart, points: readonly Point[]) {
  const host = useRef<HTMLDivElement>(null);
  const drawn = useRef<UPlot>(null);
  const [pointed, setPointed] = useState<number | null>();
  const theme = useTheme();
  useEffect(() => {
    const element = host.current!;
    const hooks = { setCursor: [({ cursor }: UPlot) => setPointed(cursor.idx)] };
    const plot = new UPlot({ ...plotOptions(chart, element), hooks }, plotData(chart, []), element);
    const observer = new ResizeObserver(() =>
      plot.setSize({ width: element.clientWidth, height: element.clientHeight }),
    );
    observer.observe(element);
    drawn.current = plot;
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [chart, theme]);
  useEffect(() => {
    drawn.current?.setData(plotData(chart, points));
  }, [chart, theme, points]);
  return { host, pointed };
}

/** A chart. Its legend has the values of the running minute, or of the one under the pointer. */
export function Plot({ chart, points }: { chart: Chart; points: readonly Point[] }) {
  const { host, pointed } = usePlot(chart, points);
  const shown = points.at(pointed ?? -1);
  const peaks = chart.lines.map(({ field }) =>
    Math.max(...points.map((point) => point[field] ?? 0)),
  );
  return (
    <figure className="plot" aria-label={chart.title}>
      <figcaption>
        <strong>{chart.title}</strong>
        <span className="muted small">
          {shown && clockTime(shown.at)}
          {chart.accumulates && shown === points.at(-1) && ', so far'}
        </span>
      </figcaption>
      <ul className="plot-legend small">
        {chart.lines.map(({ field, label, tone, pattern }, index) => (
          <li key={field} className={`tone-${tone}`} data-pattern={pattern}>
            <span className="muted">{label}</span> {show(chart, shown?.[field])}
            <span className="visually-hidden">, peak {show(chart, peaks[index])}</span>
          </li>
        ))}
      </ul>
      <div className="plot-area">
        <div ref={host} className="plot-canvas" aria-hidden />
        {peaks.every((peak) => peak === 0) && <p className="muted small">{chart.empty}</p>}
      </div>
    </figure>
  );
}
