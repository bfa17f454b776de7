const WIDTH = 100;
const HEIGHT = 20;

interface SparklineProps {
  /** The oldest first, at even intervals. */
  values: readonly number[];
}

/**
 * The course of a figure, as small as a word. The scale begins at zero. Screen readers skip the
 * line: the figure beside it says enough.
 */
export function Sparkline({ values }: SparklineProps) {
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
      className={peak === 0 ? 'sparkline flat' : 'sparkline'}
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden
    >
      <polygon points={`0,${HEIGHT} ${line} ${WIDTH},${HEIGHT}`} />
      <polyline points={line} />
    </svg>
  );
}
