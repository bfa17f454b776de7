import { useState } from 'react';
import { Button, FilterEditor, SelectField, DateTimeField, TextField } from '../../../components';
import { fromLocalInput, toLocalInput } from '../../../lib/format';
import { readJson } from '../../../lib/json';

/** A search as the URL holds it. Without `from`, it goes back from the newest event. */
export type Search = Partial<Record<'from' | 'partition' | 'key' | 'keyBase64' | 'filter', string>>;

function draftOf({ from = 'newest', partition = '', key = '', keyBase64, filter = '' }: Search) {
  const offset = /^\d+$/.test(from) ? from : '';
  const time = offset ? '' : toLocalInput(from);
  const start = offset ? 'offset' : time ? 'time' : from;
  const encoding = keyBase64 ? 'base64' : 'text';
  return { start, offset, time, partition, key: keyBase64 || key, encoding, filter };
}

function searchOf(draft: ReturnType<typeof draftOf>) {
  const { start, offset, time, partition, encoding, filter } = draft;
  const [key, keyBase64] = encoding === 'text' ? [draft.key, ''] : ['', draft.key.trim()];
  const from = { earliest: 'earliest', offset, time: fromLocalInput(time) }[start];
  return { from, partition, key, keyBase64, filter: filter.trim() };
}

/** Chooses where a search starts and what it looks for. */
export function SearchForm({
  search,
  onSearch,
}: {
  search: Search;
  onSearch: (search: Search) => void;
}) {
  const [draft, setDraft] = useState(draftOf(search));
  // Follows the browser's history without a remount, which would drop the focus.
  const [source, setSource] = useState(JSON.stringify(search));
  if (source !== JSON.stringify(search)) {
    setSource(JSON.stringify(search));
    setDraft(draftOf(search));
  }
  const field = (name: keyof typeof draft) => ({
    value: draft[name],
    onChange: (value: string) => setDraft({ ...draft, [name]: value }),
  });
  const byOffset = draft.start === 'offset';
  return (
    <form
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        onSearch(searchOf(draft));
      }}
    >
      <div className="toolbar">
        <SelectField
          label="Start at"
          {...field('start')}
          options={{
            newest: 'The newest',
            earliest: 'The oldest',
            time: 'A time',
            offset: 'An offset',
          }}
        />
        {draft.start === 'time' && <DateTimeField label="Local time" required {...field('time')} />}
        {byOffset && (
          <TextField label="Offset" type="number" min={0} required {...field('offset')} />
        )}
        <TextField
          label="Partition"
          type="number"
          min={0}
          required={byOffset}
          placeholder={byOffset ? '' : 'All'}
          {...field('partition')}
        />
        <TextField label="Key" placeholder="Any" {...field('key')} />
        {draft.key && (
          <SelectField
            label="Written as"
            {...field('encoding')}
            options={{ text: 'Text', base64: 'Base64' }}
          />
        )}
      </div>
      <FilterEditor {...field('filter')} />
      <Button type="submit" variant="primary" disabled={readJson(draft.filter).error !== undefined}>
        Search
      </Button>
    </form>
  );
}
