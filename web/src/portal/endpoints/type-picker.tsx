import { useState } from 'react';
import { Button, Checkbox, SearchInput } from '../../components/portable';
import { mentions } from '../../lib/search-text';
import { type TypeSummary } from '../catalogue/queries';
import { covers, isPattern, patternsOf } from '../model/type-patterns';

interface Props {
  types: readonly TypeSummary[];
  chosen: readonly string[];
  /** The endpoint's present types. They stay in the list, also if the catalogue drops them. */
  saved: readonly string[];
  onChange: (chosen: string[]) => void;
}

/** A searchable list of event types and patterns with checkboxes. */
export function TypePicker({ types, chosen, saved, onChange }: Props) {
  const [text, setText] = useState('');
  const names = new Set(types.map(({ type }) => type));
  const others = [...new Set([...[...names].flatMap(patternsOf), ...saved])]
    .filter((type) => !names.has(type))
    .map((type) => ({
      type,
      description: isPattern(type)
        ? 'All types with this prefix, including future ones.'
        : 'Not among the listed types.',
      deprecated: false,
    }));
  const shown = [...types, ...others]
    .filter((each) => mentions(each, text))
    .sort((a, b) => (a.type < b.type ? -1 : 1));
  const patterns = chosen.filter(isPattern);
  const isImplied = (type: string) => patterns.some((each) => each !== type && covers(each, type));
  const offered = shown
    .filter(({ type, deprecated }) => !deprecated && !isPattern(type) && !isImplied(type))
    .map(({ type }) => type);
  const without = (choice: string) => chosen.filter((each) => !covers(choice, each));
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
            checked={chosen.includes(type) || isImplied(type)}
            disabled={isImplied(type)}
            onChange={(on) => onChange(on ? [...without(type), type] : without(type))}
          />
        ))}
        {shown.length === 0 && <p className="muted">No event type matches.</p>}
      </div>
    </div>
  );
}
