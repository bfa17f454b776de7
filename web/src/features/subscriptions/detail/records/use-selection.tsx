import { useState } from 'react';
import { Checkbox, type Column } from '../../../../components';
import type { WorkRecord } from '../../deliveries/record';
import { DeadActions } from './actions';

/** A column of checkboxes for dead rows, and a bar that acts on the ticked ones among `present`. */
export function useSelection(present: readonly WorkRecord[], keyOf: (row: WorkRecord) => string) {
  const [ticked, setTicked] = useState<string[]>([]);
  const chosen = present.filter((row) => ticked.includes(keyOf(row)));
  const tick = (key: string, on: boolean) =>
    setTicked(on ? [...ticked, key] : ticked.filter((each) => each !== key));
  const column: Column<WorkRecord> = {
    header: 'Selection',
    hideHeader: true,
    cell: (row) => (
      <input
        type="checkbox"
        className="letter-box"
        aria-label={`Select ${row.id}`}
        disabled={!present.includes(row)}
        checked={chosen.includes(row)}
        onChange={({ target }) => tick(keyOf(row), target.checked)}
      />
    ),
  };
  const { partition, offset } = (chosen.length === 1 && chosen[0]) || {};
  const bar = (
    <div className="spread small">
      <Checkbox
        label="Select this page"
        checked={chosen.length > 0 && chosen.length === present.length}
        onChange={(on) => setTicked(on ? present.map(keyOf) : [])}
      />
      <div className="row">
        <DeadActions which="selected" ids={chosen.map(({ id }) => id)} {...{ partition, offset }} />
      </div>
    </div>
  );
  return { column, bar };
}
