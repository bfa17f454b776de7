import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { facts } from '../text.js';
import {
  atLeast,
  filterOf,
  filterOption,
  jsonObject,
  typeOption,
  type FilterOptions,
} from '../values.js';

interface Trial extends FilterOptions {
  readonly transform?: object;
  readonly tenant?: string;
  readonly raw?: boolean;
  readonly limit?: number;
}

/** Adds `millrace topics try-filter`. */
export function addTryFilter(topics: Command, session: () => Session): void {
  topics
    .command('try-filter <topic>')
    .description('try a filter or a transform on recent events; it sends nothing')
    .addOption(typeOption())
    .addOption(filterOption())
    .option('--transform <json>', 'omit, keep or body, as in a subscription', jsonObject)
    .option('--tenant <tenant>', "only this tenant's events, as it gets them")
    .option('--raw', 'do not decode the records')
    .option('--limit <number>', 'how many events (default: 50, at most 500)', atLeast(1))
    .examples(`topics try-filter orders --transform '{"omit":["card"]}'`)
    .action((topic, trial) => tryFilter(session(), topic, trial));
}

async function tryFilter(session: Session, topic: string, trial: Trial) {
  const { transform, tenant, raw, limit } = trial;
  const body = { filter: filterOf(trial), transform, tenant, raw, limit };
  const result = await session.request('POST', '/v1/topics/{topic}/try-filter', {
    params: { topic },
    body,
  });
  const { counts, events } = result;
  const samples = result.samples.map(({ partition, offset, type, effect, isTruncated, ...texts }) =>
    facts({ [effect]: `${partition}:${offset} ${type}`, ...texts, truncated: isTruncated || null }),
  );
  const parts = transform
    ? [facts({ ...counts, unmatched: result.unmatched.join(', ') || null }), ...samples]
    : [facts({ tried: counts.tried, matched: counts.matched }, events)];
  await session.show(result, parts.join('\n\n'));
}
