import { useEffect, useState, type RefObject } from 'react';

const EVENTS = ['pointermove', 'pointerout', 'focusin', 'focusout', 'scroll'];

/** Whether the user points at an element, has the focus in it, or has scrolled past its top. */
export function useReading(ref: RefObject<HTMLElement | null>): boolean {
  const [reading, setReading] = useState(false);
  useEffect(() => {
    const listening = new AbortController();
    const check = () => {
      const element = ref.current;
      if (element)
        setReading(
          element.matches(':hover, :focus-within') || element.getBoundingClientRect().top < 0,
        );
    };
    for (const name of EVENTS) addEventListener(name, check, { signal: listening.signal });
    return () => listening.abort();
  }, [ref]);
  return reading;
}
