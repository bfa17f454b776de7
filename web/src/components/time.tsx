import { useEffect, useState } from 'react';
import { formatRelative, formatTime, formatZonedTime } from '../lib/format';

function Relative({ time }: { time: string }) {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return formatRelative(time, now);
}

interface Props {
  value?: string | number | null;
  relative?: boolean;
  /** Names the zone. */
  zoned?: boolean;
}

/** A time in the browser's zone, or its distance from now. The tooltip has it in UTC. */
export function Time({ value, relative, zoned }: Props) {
  const time: string | null = new Date(value ?? NaN).toJSON();
  if (!time) return <span className="muted">–</span>;
  const format = zoned ? formatZonedTime : formatTime;
  return (
    <time dateTime={time} title={time}>
      {relative ? <Relative time={time} /> : format(time)}
    </time>
  );
}
