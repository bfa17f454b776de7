import { CursorInvalid } from '#lib/http/request-errors.js';
import { sortedPage, type Sorting } from './sorted-page.js';

type Row = [name: string, lag: number | null];

const sorting: Sorting<Row, 'lag'> = {
  columns: { lag: ([, lag]) => lag },
  identity: ([name]) => [name, 0],
};
const rows: Row[] = Object.entries({ a: null, d: 9, c: 9, b: 10, e: 0 });
const request = { sort: 'lag', order: 'desc', limit: 2 } as const;
const namesOf = ({ data }: { data: readonly Row[] }) => data.map(([name]) => name).join('');

describe('a sorted page', () => {
  const first = sortedPage(rows, sorting, request);
  const next = { ...request, limit: 3, cursor: first.nextCursor! };

  it('continues among equal values, also if its last row is gone', () => {
    const second = sortedPage(
      rows.filter(([name]) => name !== 'c'),
      sorting,
      next,
    );
    expect([namesOf(first), first.total]).toEqual(['bc', 5]);
    expect([namesOf(second), second.nextCursor]).toEqual(['dea', null]);
  });

  it('rejects the cursor of another order', () => {
    expect(() => sortedPage(rows, sorting, { ...next, order: 'asc' })).toThrow(CursorInvalid);
  });
});
