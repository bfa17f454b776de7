import type { Tone } from '../../components';
import { formatCompact, formatCount, formatSeconds } from '../../lib/format';
import type { Point } from './queries';

/** A figure over time. */
export interface Line {
  field: Exclude<keyof Point, 'at'>;
  label: string;
  tone: Exclude<Tone, 'neutral'>;
  /** Distinguishes it without colour. */
  pattern?: 'dashed' | 'dotted';
}

/** A plot of lines with one unit. */
export interface Chart {
  title: string;
  lines: readonly Line[];
  format: (value: number) => string;
  formatAxis: (value: number) => string;
  /** The axis reaches at least this far, so that it needs no fractions. */
  leastTop: number;
  /** Whether the values of the running minute still grow. */
  accumulates?: boolean;
  /** Explains a plot without values. */
  empty: string;
}

const ofEvents = { format: formatCount, formatAxis: formatCompact, leastTop: 4 };

const rates: Chart = {
  title: 'Events per minute',
  lines: [
    { field: 'published', label: 'Published', tone: 'info', pattern: 'dashed' },
    { field: 'delivered', label: 'Completed', tone: 'good' },
    { field: 'failed', label: 'Failed', tone: 'bad', pattern: 'dotted' },
  ],
  ...ofEvents,
  accumulates: true,
  empty: 'No events in this period.',
};

const latency: Chart = {
  title: 'Latency of attempts',
  lines: [
    { field: 'p50Seconds', label: 'Median', tone: 'info' },
    { field: 'p99Seconds', label: 'p99', tone: 'warn', pattern: 'dashed' },
  ],
  format: formatSeconds,
  formatAxis: formatSeconds,
  leastTop: 0.004,
  empty: 'No attempts in this period.',
};

const backlog: Chart = {
  title: 'Backlog',
  lines: [{ field: 'backlog', label: 'Undelivered events', tone: 'warn' }],
  ...ofEvents,
  empty: 'No backlog before this minute.',
};

/** The plots of all topics, or of one. */
export const topicCharts = [rates, latency, backlog];

/** Events are published to topics, so a subscription has no line for them. */
export const subscriptionCharts = [{ ...rates, lines: rates.lines.slice(1) }, latency, backlog];

/** A value in its chart's unit. */
export const show = ({ format }: Chart, value: number | null = null): string =>
  value === null ? '–' : format(value);

/** `14:05`, in the browser's time zone. */
export const clockTime = (time: string | number): string =>
  new Date(time).toTimeString().slice(0, 5);
