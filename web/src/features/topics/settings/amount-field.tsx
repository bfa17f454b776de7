import { useId } from 'react';
import { SelectField } from '../../../components';
import type { Amount, Units } from './settings';

interface Props {
  label: string;
  hint: string;
  units: Units;
  value: Amount;
  onChange: (value: Amount) => void;
  disabled: boolean;
}

/** A time or a size, with its unit. */
export function AmountField({ label, hint, units, value, onChange, disabled }: Props) {
  const hintId = useId();
  return (
    <fieldset aria-describedby={hintId}>
      <legend>{label}</legend>
      <div className="amount row">
        {units[value.unit]?.value === undefined && (
          <input
            type="number"
            aria-label={label}
            required
            min={0}
            step="any"
            disabled={disabled}
            value={value.count}
            onChange={(event) => onChange({ ...value, count: event.target.value })}
          />
        )}
        <SelectField
          hideLabel
          label={`${label}: unit`}
          disabled={disabled}
          options={Object.fromEntries(Object.keys(units).map((unit) => [unit, unit]))}
          value={value.unit}
          onChange={(unit) => onChange({ ...value, unit })}
        />
      </div>
      <div id={hintId} className="field-hint">
        {hint}
      </div>
    </fieldset>
  );
}
