/** The named ones, or all if none is named. */
export function choose(all, named = []) {
  const unknown = named.find((name) => !all.includes(name));
  if (unknown !== undefined) throw new Error(`There is no ${unknown}: ${all.join(', ')}`);
  return named.length === 0 ? all : named;
}

/** The number of an option among the parsed `values`. */
export function positive(values, option) {
  const number = Number(values[option]);
  if (number > 0) return number;
  throw new Error(`--${option} must be a positive number`);
}
