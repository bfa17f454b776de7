/** The table and the chart of a run. */
import { median } from '../support/statistics.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { systems } from './systems.mjs';

const shown = (numbers) => (numbers ? showSpread([median(numbers)]) : '');

/**
 * Compares Millrace with each other system in one row of a scenario.
 * @param rounds the figures of each round, by system
 */
export function compare(row, rounds) {
  const valuesOf = (system, figure = row.figure) =>
    rounds[0][system] && rounds.map((round) => round[system][figure]);
  const values = valuesOf('millrace');
  const others = Object.keys(systems).filter((id) => id !== 'millrace' && valuesOf(id));
  const references = [
    ...others.map((id) => [id, systems[id].name, valuesOf(id)]),
    ...Object.entries(row.own ?? {}).map(([id, name]) => [id, name, valuesOf('millrace', id)]),
  ].map(([id, name, theirs]) => {
    const ratios = values.map((value, round) => value / theirs[round]);
    return { id, name, theirs, ratios, aim: row.aims?.[id] };
  });
  const peers = references.filter(({ id }) => id !== 'before' && id !== 'floor');
  return {
    ...row,
    values,
    references,
    peers,
    before: valuesOf('before'),
    floor: valuesOf('floor'),
  };
}

function verdict({ isCost }, { name, ratios, aim }) {
  const isMet = isCost ? median(ratios) <= aim : median(ratios) >= aim;
  return `${showSpread(ratios)} of ${name}; aim ${aim}: ${isMet ? 'met' : '**missed**'}`;
}

/** Returns a table in Markdown, with a line for each result of `compare`. */
export const tableOf = (rows) =>
  formatTable(
    rows.map((row) => ({
      load: row.title,
      Millrace: `${showSpread(row.values)} ${row.unit}`.trim(),
      peers: row.peers.map(({ name, theirs }) => `${name} ${shown(theirs)}`).join(', '),
      'earlier build': shown(row.before),
      floor: shown(row.floor),
      ratio: row.references
        .filter(({ aim }) => aim)
        .map((reference) => verdict(row, reference))
        .join('. '),
    })),
  );

/** Returns a table of the median times of a job, in µs: in all, and each process's CPU time. */
export function tableBySystem(ids, rounds) {
  const lineOf = (id) => {
    const micros = (read) => Math.round(1000 * median(rounds.map((round) => read(round[id]))));
    const parts = ['client', 'application', 'broker', 'Postgres'];
    return {
      system: systems[id].name,
      µs: `${micros(({ perSecond }) => 1000 / perSecond)}`,
      ...Object.fromEntries(parts.map((part) => [part, `${micros((of) => of[part] ?? 0)}`])),
    };
  };
  return formatTable(ids.filter((id) => rounds[0][id]).map(lineOf));
}

const [WIDTH, LINE, MIDDLE, DOUBLING] = [860, 26, 610, 62];
const xOf = (ratio) => Math.round(MIDDLE + DOUBLING * Math.max(-3, Math.min(3, Math.log2(ratio))));
const text = (x, y, anchor, content) =>
  `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;

/** Returns an SVG with a bar for each peer of each row, on a logarithmic scale. */
export function chartOf(rows) {
  const bars = rows
    .flatMap(({ title, isCost, peers }) =>
      peers.map(({ name, ratios }) => [`${title}: ${name}`, median(ratios) ** (isCost ? -1 : 1)]),
    )
    .sort(([, one], [, other]) => other - one);
  const height = (bars.length + 2) * LINE;
  const drawn = bars.flatMap(([label, ratio], index) => {
    const [x, y, wins] = [xOf(ratio), (index + 2) * LINE, ratio >= 1];
    const size = `width="${Math.abs(x - MIDDLE)}" height="18"`;
    return [
      text(12, y, 'start', label),
      `<rect x="${Math.min(x, MIDDLE)}" y="${y - 14}" ${size} fill="${wins ? '#2166ac' : '#d6604d'}"/>`,
      text(x + (wins ? 6 : -6), y, wins ? 'start' : 'end', `${ratio.toFixed(2)}×`),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" font-family="sans-serif" font-size="13">`,
    `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
    text(MIDDLE - 10, LINE - 4, 'end', '← the peer is better'),
    text(MIDDLE + 10, LINE - 4, 'start', 'Millrace is better →'),
    ...drawn,
    `<path d="M${MIDDLE} 8V${height - 12}" stroke="#000"/>`,
    '</svg>\n',
  ].join('\n');
}
