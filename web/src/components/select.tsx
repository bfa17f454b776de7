import type { ReactNode } from 'react';
import {
  Button,
  Label,
  ListBox,
  ListBoxItem,
  Popover,
  Select,
  SelectValue,
  Text,
} from 'react-aria-components/Select';
import { classes } from '../lib/classes';
import type { FieldTexts } from './fields';
import { Icon } from './icon';

interface SelectFieldProps extends FieldTexts {
  value: string;
  onChange: (value: string) => void;
  /** The text of each value. */
  options: Readonly<Record<string, string>>;
  disabled?: boolean;
  /** Puts the label into the control, for a toolbar. */
  inline?: boolean;
  /** For a control whose value says what it is: "Last hour". */
  hideLabel?: boolean;
}

/** The library takes an empty key for no choice. */
const keyOf = (value: string) => `=${value}`;

/** The hint or the error below a control of the library. */
export function Note({ hint, error }: { hint?: ReactNode; error?: ReactNode }) {
  return (
    <Text slot="description" className={error ? 'field-error' : 'field-hint'} aria-live="polite">
      {error || hint}
    </Text>
  );
}

/** A labelled choice. A value without an option, as from an old link, shows as it is. */
export function SelectField(props: SelectFieldProps) {
  const { label, hint, error, value, onChange, options, disabled, inline, hideLabel } = props;
  return (
    <Select
      className={classes('field', (inline || hideLabel) && 'inline')}
      value={keyOf(value)}
      onChange={(key) => onChange(String(key).slice(1))}
      placeholder={value}
      isDisabled={disabled}
      isInvalid={Boolean(error)}
      validationBehavior="aria"
    >
      <Label className={inline || hideLabel ? 'visually-hidden' : 'field-label'}>{label}</Label>
      <Button className="select">
        {inline && <span className="inline-label" data-label={label} />}
        <SelectValue className="truncate">
          {({ selectedText }) => selectedText || value}
        </SelectValue>
        <Icon name="down" />
      </Button>
      <Note hint={hint} error={error} />
      <Popover className="popover" placement="bottom start" offset={4} maxHeight={340}>
        <ListBox className="options">
          {Object.entries(options).map(([name, text]) => (
            <ListBoxItem key={name} id={keyOf(name)} className="option" textValue={text}>
              {text}
              <Icon name="check" />
            </ListBoxItem>
          ))}
        </ListBox>
      </Popover>
    </Select>
  );
}
