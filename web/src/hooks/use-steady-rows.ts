import { useState } from 'react';

/**
 * Keeps the members and the order of a list that refreshes, until `update` is called. The values
 * in its rows stay current, and an empty list fills at once.
 * @param view names the page, filter and order; a new view starts afresh
 */
export function useSteadyRows<Row>(
  latest: readonly Row[],
  keyOf: (row: Row) => string | number,
  view = '',
): { rows: Row[]; changed: boolean; update: () => void } {
  const [held, hold] = useState({ rows: latest, view });
  const update = () => hold({ rows: latest, view });
  if (held.view !== view || (held.rows.length === 0 && latest.length > 0)) update();
  const current = new Map(latest.map((row) => [keyOf(row), row]));
  return {
    rows: held.rows.map((row) => current.get(keyOf(row)) ?? row),
    changed:
      held.rows.length !== latest.length || held.rows.some((row) => !current.has(keyOf(row))),
    update,
  };
}
