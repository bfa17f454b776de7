import { formatCompact } from '../lib/format';
import type { Tone } from './badge';

const WIDTH = 100;
const HEIGHT = 20;

interface SparklineProps {
  /** The oldest first, at even intervals. */
  values: readonly number[];
  /** Without it, screen readers skip the line: the figure beside it says enough. */
  label?: string;
  tone?: Tone;
}

/** The course of a figure, as small as a word. The scale begins at zero. */
export function Sparkline({ values, label, tone }: SparklineProps) {
  const peak = Math.max(0, ...values);
  const drawn = values.length > 1 ? values : [peak, peak];
  const line = drawn
    .map((value, index) => [
      (index / (drawn.length - 1)) * WIDTH,
      HEIGHT * (1 - value / (peak || 1)),
    ])
    .join(' ');
  return (
    <svg
      className={peak === 0 ? 'sparkline flat' : tone ? `sparkline tone-${tone}` : 'sparkline'}
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden={!label}
    >
      {label && <title>{`${label}, peak ${formatCompact(peak)}`}</title>}
      <polygon points={`0,${HEIGHT} ${line} ${WIDTH},${HEIGHT}`} />
      <polyline points={line} />
    </svg>
  );
}
