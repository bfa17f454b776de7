import { lazy, Suspense } from 'react';
import type { FieldTexts } from './fields';

/** The properties of `DateTimeField`. */
export interface DateTimeFieldProps extends FieldTexts {
  /** A time in the browser's zone, as `toLocalInput` writes it, or empty. */
  value: string;
  onChange: (value: string) => void;
  required?: boolean;
}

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
