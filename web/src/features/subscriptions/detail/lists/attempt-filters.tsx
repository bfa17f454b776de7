import { useState } from 'react';
import { Button, SelectField, DateTimeField, TextField } from '../../../../components';
import { useSetParams } from '../../../../hooks/use-param';
import { fromLocalInput, toLocalInput } from '../../../../lib/format';
import { useSubscription } from '../use-subscription';

type Filters = Partial<Record<'status' | 'since' | 'until' | 'partition' | 'offset', string>>;

/** Chooses attempts, and writes the choice to the URL. */
export function AttemptFilters({ chosen }: { chosen: Filters }) {
  const { kind } = useSubscription();
  const setParams = useSetParams();
  const [edits, setEdits] = useState<Filters>({});
  const draft = {
    ...chosen,
    since: toLocalInput(chosen.since),
    until: toLocalInput(chosen.until),
    ...edits,
  };
  const field = (name: keyof Filters) => ({
    value: draft[name] ?? '',
    onChange: (value: string) => setEdits({ ...edits, [name]: value }),
  });
  const position = { type: 'number', min: 0, required: Boolean(draft.partition || draft.offset) };
  return (
    <form
      className="toolbar attempt-filters"
      onSubmit={(event) => {
        event.preventDefault();
        setParams({
          ...draft,
          since: fromLocalInput(draft.since),
          until: fromLocalInput(draft.until),
        });
        setEdits({});
      }}
    >
      <SelectField
        label="Status"
        {...field('status')}
        options={{
          '': 'Any',
          delivered: 'Delivered',
          failed: 'Failed',
          ...(kind !== 'batch' && { 'dead-lettered': 'Dead-lettered' }),
          ...(kind === 'queue' && { released: 'Released' }),
        }}
      />
      <DateTimeField label="Since" {...field('since')} />
      <DateTimeField label="Until" {...field('until')} />
      <TextField label="Partition" {...position} {...field('partition')} />
      <TextField label="Offset" {...position} {...field('offset')} />
      <Button type="submit">Search</Button>
    </form>
  );
}
