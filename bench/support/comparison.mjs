/** The two sides of a comparison: with another commit, or with and without tracing. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { checkOut } from './former-build.mjs';

const ROOT = join(import.meta.dirname, '../..');

/** Starts a collector that takes all spans. @returns the variables that make Millrace use it */
async function tracingVariables(ratio) {
  const collector = createServer((request, response) =>
    request.resume().on('end', () => response.end()),
  );
  await once(collector.listen(0, '127.0.0.1').unref(), 'listening');
  return {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${collector.address().port}`,
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: ratio,
  };
}

/**
 * What a benchmark compares, by its options `--against` and `--traces`.
 * @returns the options of `Platform.create` for `present` and, if there is one, `former`; the
 *   title of the latter; and a function that cleans up
 */
export async function comparison({ against, traces }) {
  if (against !== undefined && traces !== undefined) throw new Error('Use --against or --traces.');
  const present = { root: ROOT };
  if (traces !== undefined) {
    const traced = { ...present, variables: await tracingVariables(traces) };
    return { present: traced, former: present, title: 'without traces', remove() {} };
  }
  if (against === undefined) return { present, remove() {} };
  const { folder, remove } = await checkOut(against);
  return { present, former: { root: folder }, title: against, remove };
}
