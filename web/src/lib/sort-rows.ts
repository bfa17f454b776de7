const collator = new Intl.Collator('en', { numeric: true });

/** Sorts by one of `values`, which `sort` names as `name` or `-name`. Another name keeps the order. */
export function sortRows<Row>(
  rows: readonly Row[],
  sort: string | undefined,
  values: Record<string, (row: Row) => string | number>,
): readonly Row[] {
  const name = sort?.replace(/^-/, '') ?? '';
  if (!Object.hasOwn(values, name)) return rows;
  const sign = name === sort ? 1 : -1;
  return rows.toSorted((first, second) => {
    const [a, b] = [values[name]!(first), values[name]!(second)];
    return sign * (typeof a === 'number' ? a - Number(b) : collator.compare(a, String(b)));
  });
}
