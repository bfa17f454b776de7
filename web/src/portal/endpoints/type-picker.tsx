import { useState } from 'react';
import { Button, Checkbox, SearchInput } from '../../components/portable';
import { mentions, type TypeSummary } from '../catalogue/queries';

interface Props {
  types: readonly TypeSummary[];
  chosen: readonly string[];
  /** The endpoint's present types. They stay in the list, also if the catalogue drops them. */
  saved: readonly string[];
  onChange: (chosen: string[]) => void;
}

/** A searchable list of event types with checkboxes. */
export function TypePicker({ types, chosen, saved, onChange }: Props) {
  const [text, setText] = useState('');
  const unlisted = saved
    .filter((type) => !types.some((each) => each.type === type))
    .map((type) => ({ type, description: 'Not among the listed types.', deprecated: false }));
  const shown = [...types, ...unlisted].filter((each) => mentions(each, text));
  const offered = shown.filter(({ deprecated }) => !deprecated).map(({ type }) => type);
  return (
    <div className="type-picker">
      <div className="type-picker-bar">
        <SearchInput
          label="Search event types"
          placeholder="Search"
          value={text}
          onChange={setText}
          // Enter would save the endpoint.
          onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
        />
        <output className="muted small nowrap">{chosen.length} selected</output>
        <Button
          small
          variant="quiet"
          onClick={() => onChange([...new Set([...chosen, ...offered])])}
        >
          {text ? 'Select matches' : 'Select all'}
        </Button>
        <Button small variant="quiet" onClick={() => onChange([])}>
          Clear
        </Button>
      </div>
      <div className="type-picker-list">
        {shown.map(({ type, description, deprecated }) => (
          <Checkbox
            key={type}
            label={type}
            hint={deprecated ? `Deprecated. ${description}` : description}
            checked={chosen.includes(type)}
            onChange={(on) => onChange(on ? [...chosen, type] : chosen.filter((t) => t !== type))}
          />
        ))}
        {shown.length === 0 && <p className="muted">No event type matches.</p>}
      </div>
    </div>
  );
}
