import { CalendarDateTime } from '@internationalized/date';
import { useMemo, useRef, useState } from 'react';
import {
  Button,
  Calendar,
  CalendarCell,
  CalendarGrid,
  DateInput,
  DatePicker,
  DateSegment,
  Group,
  Label,
  Popover,
} from 'react-aria-components/DatePicker';
import { Dialog, Heading } from 'react-aria-components/Dialog';
import { I18nProvider } from 'react-aria-components/I18nProvider';
import type { FieldTexts } from './fields';
import { Icon } from './icon';
import { Note } from './select';

/** The properties of `DateTimeField`. */
export interface DateTimeFieldProps extends FieldTexts {
  /** A time in the browser's zone, as `toLocalInput` writes it, or empty. */
  value: string;
  onChange: (value: string) => void;
  required?: boolean;
}

/** English with the year first, like all other times on the pages. */
const LOCALE = 'en-CA';
const DATE_PARTS = 3;

function timeOf(parts: readonly number[]): CalendarDateTime | null {
  const [year, month, day, hour = 0, minute = 0, second = 0] = parts;
  return year && month && day ? new CalendarDateTime(year, month, day, hour, minute, second) : null;
}

/** The year, month and so on that are typed. An empty one is undefined. */
const typedParts = (group: HTMLElement) =>
  [...group.querySelectorAll<HTMLElement>('.date-part:not([data-type=literal])')].map((part) =>
    'placeholder' in part.dataset ? undefined : Number(part.textContent),
  );

function Month() {
  return (
    <Calendar className="calendar" firstDayOfWeek="mon">
      <div className="spread">
        <Button slot="previous" className="button quiet square">
          <Icon name="left" />
        </Button>
        <Heading />
        <Button slot="next" className="button quiet square">
          <Icon name="right" />
        </Button>
      </div>
      <CalendarGrid>{(date) => <CalendarCell date={date} className="day" />}</CalendarGrid>
    </Calendar>
  );
}

/** The control behind `DateTimeField`, which loads it. */
export default function Picker(props: DateTimeFieldProps) {
  const { label, hint, error, value, onChange, required } = props;
  const time = useMemo(() => timeOf(value.split(/\D/).map(Number)), [value]);
  const group = useRef<HTMLDivElement>(null);
  const [unfinished, setUnfinished] = useState(false);
  function change(next: CalendarDateTime | null) {
    setUnfinished(false);
    onChange(next?.toString() ?? '');
  }
  /** The library reports only whole times. Half a time must not pass for none. */
  function finish() {
    const parts = typedParts(group.current!);
    if (!parts.includes(undefined) || parts.every((part) => part === undefined))
      setUnfinished(false);
    else if (parts.slice(0, DATE_PARTS).includes(undefined)) setUnfinished(true);
    else change(timeOf(parts.map((part) => part ?? 0)));
  }
  const fault = unfinished ? 'Enter the year, the month and the day.' : error;
  return (
    <I18nProvider locale={LOCALE}>
      <DatePicker
        className="field date-field"
        value={time}
        onChange={change}
        onBlur={finish}
        granularity="second"
        hourCycle={24}
        shouldForceLeadingZeros
        isRequired={required}
        isInvalid={unfinished || undefined}
      >
        <Label className="field-label">{label}</Label>
        <Group ref={group} className="date-input">
          <DateInput>{(part) => <DateSegment segment={part} className="date-part" />}</DateInput>
          <Button className="button quiet square small">
            <Icon name="calendar" />
          </Button>
        </Group>
        <Note hint={hint} error={fault} />
        <Popover className="popover" placement="bottom end" offset={4}>
          <Dialog>
            <Month />
          </Dialog>
        </Popover>
      </DatePicker>
    </I18nProvider>
  );
}
