import {
  useEffect,
  useEffectEvent,
  useRef,
  useState,
  type ComponentProps,
  type ReactNode,
} from 'react';
import { flushSync } from 'react-dom';
import { Button } from '../../components';

const SCROLL_BAR = 16;
const STEP = 1.3;
const LARGEST = 2;
/** A small picture may grow a little, so that it does not sit in an empty frame. */
const LARGEST_FIT = 1.25;
/** Below this, names are too small to read. */
const READABLE = 0.92;
/** A click may move the mouse by so many pixels. */
const TREMOR = 4;

/** Moves the picture with the mouse. Fingers and the keyboard scroll the frame by themselves. */
function useDragging(): ComponentProps<'div'> {
  const distance = useRef(0);
  return {
    onPointerDown: () => (distance.current = 0),
    onPointerMove({ currentTarget, buttons, pointerType, movementX, movementY }) {
      if (buttons !== 1 || pointerType !== 'mouse') return;
      distance.current += Math.hypot(movementX, movementY);
      currentTarget.scrollBy(-movementX, -movementY);
    },
    // A box is a link, which the browser would drag out, or open at the end of the move.
    onDragStart: (event) => event.preventDefault(),
    onClickCapture: (event) =>
      event.detail > 0 && distance.current > TREMOR && event.preventDefault(),
  };
}

interface Props {
  width: number;
  height: number;
  /** The point to show first, if the picture does not fit. */
  startAt?: { x: number; y: number };
  children: ReactNode;
}

/**
 * An SVG that fits its frame until the user zooms. If that would be too small to read, it fits only
 * the width. The frame scrolls like any other, so the browser brings a focused link into view.
 */
export function Zoom({ width, height, startAt, children }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const dragging = useDragging();
  const [room, setRoom] = useState<{ width: number; height: number }>();
  const [chosen, choose] = useState<number | 'whole'>();
  const [across, down] = room ? [room.width / width, room.height / height] : [1, 1];
  const whole = Math.min(LARGEST_FIT, across, down);
  const wide = Math.max(READABLE, Math.min(1, across - SCROLL_BAR / width));
  const scale = chosen === 'whole' ? whole : (chosen ?? (whole >= READABLE ? whole : wide));

  const scrollToStart = useEffectEvent(() => {
    if (!room || !startAt) return;
    frame.current!.scrollTo(
      startAt.x * scale - room.width / 2,
      startAt.y * scale - room.height / 2,
    );
  });
  const isMeasured = room !== undefined;
  useEffect(() => scrollToStart(), [isMeasured]);

  /** The point under the pointer, or else the middle, stays where it is. */
  function zoom(factor: number, pointer?: { clientX: number; clientY: number }): void {
    const [box, picture] = [frame.current!, frame.current!.firstElementChild!];
    const [outer, before] = [box.getBoundingClientRect(), picture.getBoundingClientRect()];
    const x = pointer?.clientX ?? outer.x + outer.width / 2;
    const y = pointer?.clientY ?? outer.y + outer.height / 2;
    const next = Math.min(LARGEST, scale * factor);
    flushSync(() => choose(next > whole ? next : 'whole'));
    const after = picture.getBoundingClientRect();
    const grown = after.width / before.width;
    box.scrollBy(after.x + (x - before.x) * grown - x, after.y + (y - before.y) * grown - y);
  }

  useEffect(() => {
    // The outer size, because scroll bars must not change what fits.
    const observer = new ResizeObserver(([entry]) => {
      const { offsetWidth, offsetHeight } = entry!.target as HTMLElement;
      setRoom({ width: offsetWidth, height: offsetHeight });
    });
    observer.observe(frame.current!);
    return () => observer.disconnect();
  }, []);

  // React's own listener is passive, and could not keep the browser from zooming the page.
  useEffect(() => {
    const box = frame.current!;
    const onWheel = (event: WheelEvent) => {
      // A pinch on a touchpad arrives like this too.
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      zoom(STEP ** Math.max(-1, Math.min(1, -event.deltaY / 30)), event);
    };
    box.addEventListener('wheel', onWheel, { passive: false });
    return () => box.removeEventListener('wheel', onWheel);
  });

  return (
    <div className="panel map">
      <div className="map-frame" ref={frame} {...dragging}>
        <svg
          role="group"
          aria-label="Map"
          width={Math.floor(width * scale)}
          height={Math.floor(height * scale)}
          viewBox={`0 0 ${width} ${height}`}
        >
          {children}
        </svg>
      </div>
      <div className="row map-zoom">
        <Button small disabled={scale >= LARGEST} onClick={() => zoom(STEP)}>
          Zoom in
        </Button>
        <Button small disabled={scale <= whole} onClick={() => zoom(1 / STEP)}>
          Zoom out
        </Button>
        <Button small disabled={scale <= whole} onClick={() => choose('whole')}>
          Fit the window
        </Button>
      </div>
    </div>
  );
}
