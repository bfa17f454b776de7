/** Draws gauges as small charts in one SVG. */
const [COLUMNS, WIDTH, HEIGHT] = [4, 240, 92];
const CHART = { width: 180, height: 54 };

function chartOf(gauge, samples, { restarts, transaction }) {
  const values = samples.map((each) => each[gauge] ?? 0);
  const { width, height } = CHART;
  // A kill makes latencies a hundred times longer, which would flatten all other minutes.
  const isLogarithmic = gauge.endsWith(', ms');
  const scale = isLogarithmic ? (value) => Math.log(Math.max(1, value)) : Number;
  const most = Math.max(2, ...values);
  const x = (share) => Math.round(share * width);
  const y = (value) => Math.round(height * (1 - scale(value) / scale(most)));
  const points = values.map((value, at) => `${x((at + 1) / values.length)},${y(value)}`);
  const lines = (shares) => shares.map((share) => `M${x(share)} 0v${height}`).join('');
  return [
    `<text y="-6">${gauge.replace(/^(table |topic millrace\.)/, '')}${isLogarithmic ? ' (log scale)' : ''}</text>`,
    `<rect x="${x(transaction.from)}" width="${x(transaction.to - transaction.from)}" height="${height}" fill="#fdebc8"/>`,
    `<path d="${lines([0, 1 / 3, 2 / 3, 1])}H0" stroke="#ccc"/>`,
    `<path d="${lines(restarts.map(({ at }) => at))}" stroke="#e9a0a0"/>`,
    `<path d="M${points.join(' ')}" stroke="#1f5fa8" stroke-width="1.5"/>`,
    `<text x="${width + 4}" y="8">${Math.round(most).toLocaleString('en')}</text>`,
    `<text x="${width + 4}" y="${height}">${Number(isLogarithmic)}</text>`,
  ].join('');
}

/** @param faults when they happen, as shares of the run */
export function plotOf(gauges, samples, minutes, faults) {
  const charts = gauges.map((gauge, at) => {
    const [left, top] = [10 + (at % COLUMNS) * WIDTH, 56 + Math.floor(at / COLUMNS) * HEIGHT];
    return `<g transform="translate(${left} ${top})">${chartOf(gauge, samples, faults)}</g>`;
  });
  const height = 36 + Math.ceil(gauges.length / COLUMNS) * HEIGHT;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${COLUMNS * WIDTH + 10} ${height}" font-family="sans-serif" font-size="10">
<style>path{fill:none}</style><rect width="100%" height="100%" fill="#fff"/>
<text x="10" y="20" font-size="12">${minutes} minutes, in thirds. Red: an instance restarts. Yellow: a transaction stays open in Postgres.</text>
${charts.join('\n')}
</svg>\n`;
}
