import { lazy, Suspense } from 'react';
import type { DateTimeFieldProps } from './date-picker';

// The calendar is half as large as all other primitives together, and few pages have one.
const DatePicker = lazy(() => import('./date-picker'));

/** A labelled date and time, to type or to pick from a calendar. */
export function DateTimeField(props: DateTimeFieldProps) {
  const placeholder = (
    <div className="field date-field">
      <span className="field-label">{props.label}</span>
      <div className="date-input" />
    </div>
  );
  return (
    <Suspense fallback={placeholder}>
      <DatePicker {...props} />
    </Suspense>
  );
}
