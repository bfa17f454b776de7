import { unless } from '../../../cli/src/failure.js';
import type { Session } from '../../../cli/src/session.js';
import type { Subscription } from './content.js';

/** The highest `maxPerSecond` that Millrace accepts. */
const HIGHEST_RATE = 10_000;

/** The rate limits of a subscription, as a patch of its settings; undefined: it has none. */
export function ratesOf({ queue, webhook }: Subscription, instead?: number): object | undefined {
  const settings = queue ?? webhook;
  const [own, perTenant, perKey] = [settings, settings?.perTenant, settings?.perKey].map((each) =>
    each?.maxPerSecond ? { maxPerSecond: instead ?? each.maxPerSecond } : undefined,
  );
  return (own ?? perTenant ?? perKey) && { ...own, perTenant, perKey };
}

/** Raises the rate limits of subscriptions while `work` runs. Even a requested retry obeys them. */
export async function withHighestRates(
  { request }: Session,
  subscriptions: readonly Subscription[],
  work: () => Promise<void>,
): Promise<void> {
  const setRates = async (rate?: number) => {
    for (const each of subscriptions.filter((one) => ratesOf(one))) {
      const options = { params: { id: each.id }, body: { [each.kind]: ratesOf(each, rate) } };
      await unless('SUBSCRIPTIONS.NOT_FOUND', request('PATCH', '/v1/subscriptions/{id}', options));
    }
  };
  try {
    await setRates(HIGHEST_RATE);
    await work();
  } finally {
    await setRates();
  }
}
