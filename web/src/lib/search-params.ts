/** Reads a query string. Values stay text, so that an id like `1e3` is not taken for a number. */
export const parseSearch = (search: string): Record<string, string> =>
  Object.fromEntries(new URLSearchParams(search));

/** Writes a query string without empty values. */
export function stringifySearch(values: Record<string, unknown>): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(values))
    if (value !== undefined && value !== '') search.set(name, String(value));
  return search.size > 0 ? `?${search}` : '';
}

/** A route's `validateSearch` for optional parameters with these names. */
export const textParams =
  <Name extends string>(...names: Name[]) =>
  (search: Record<string, unknown>) =>
    Object.fromEntries(
      names.map((name) => [name, String(search[name] ?? '') || undefined]),
    ) as Partial<Record<Name, string>>;
