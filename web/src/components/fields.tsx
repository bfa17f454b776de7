import { useId, useState, type ComponentProps, type ReactNode } from 'react';
import { useParam, useSetParams } from '../hooks/use-param';

/** The texts around a control. */
export interface FieldTexts {
  label: string;
  hint?: ReactNode;
  error?: ReactNode;
}

type Control = { id: string; 'aria-describedby': string; 'aria-invalid': boolean };
type Props<Tag extends 'input' | 'select', Value> = FieldTexts &
  Omit<ComponentProps<Tag>, 'onChange'> & { onChange: (value: Value) => void };

/** Labels any control. Spread the argument of `children` on it. */
export function Field(props: FieldTexts & { children: (control: Control) => ReactNode }) {
  const { label, hint, error, children } = props;
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {children({ id, 'aria-describedby': `${id}-note`, 'aria-invalid': Boolean(error) })}
      <div id={`${id}-note`} className={error ? 'field-error' : 'field-hint'} aria-live="polite">
        {error || hint}
      </div>
    </div>
  );
}

/** A labelled input of any `type`. `onChange` gets the text. */
export function TextField({ label, hint, error, onChange, ...input }: Props<'input', string>) {
  return (
    <Field label={label} hint={hint} error={error}>
      {(control) => (
        <input
          autoComplete="off"
          autoCapitalize="off"
          spellCheck={false}
          onChange={(event) => onChange(event.target.value)}
          {...control}
          {...input}
        />
      )}
    </Field>
  );
}

/** A labelled choice among the `option`s in `children`. */
export function SelectField({ label, hint, error, onChange, ...select }: Props<'select', string>) {
  return (
    <Field label={label} hint={hint} error={error}>
      {(control) => (
        <select onChange={(event) => onChange(event.target.value)} {...control} {...select} />
      )}
    </Field>
  );
}

/** A checkbox, or a radio button with `type="radio"`. */
export function Checkbox({
  label,
  hint,
  onChange,
  ...input
}: Omit<Props<'input', boolean>, 'error'>) {
  return (
    <label className="checkbox">
      <input type="checkbox" onChange={(event) => onChange(event.target.checked)} {...input} />
      <span>
        {label} {hint && <span className="field-hint">{hint}</span>}
      </span>
    </label>
  );
}

/** An input that writes a search parameter as one types. */
export function SearchField(props: FieldTexts & { param?: string; placeholder?: string }) {
  const { param = 'q', ...field } = props;
  const [value = ''] = useParam(param);
  const setParams = useSetParams();
  // The URL follows a moment later, which would move the caret.
  const [typed, setTyped] = useState<string>();
  if (typed === value) setTyped(undefined);
  return (
    <TextField
      type="search"
      value={typed ?? value}
      onChange={(text) => {
        setTyped(text);
        setParams({ [param]: text }, { replace: true });
      }}
      {...field}
    />
  );
}

/** A choice that writes a search parameter. */
export function ChoiceField(props: {
  label: string;
  param: string;
  options: Record<string, string>;
}) {
  const [value = '', setValue] = useParam(props.param);
  return (
    <SelectField label={props.label} value={value} onChange={setValue}>
      <option value="">All</option>
      {Object.entries(props.options).map(([name, text]) => (
        <option key={name} value={name}>
          {text}
        </option>
      ))}
    </SelectField>
  );
}
