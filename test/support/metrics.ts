import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';
import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import type { Installation, StartedInstallation } from './installation.js';

/** The value of the first series with this name and at least these labels; undefined: none has them. */
export type Scrape = (
  name: string,
  labels?: Readonly<Record<string, string | undefined>>,
) => number | undefined;

/** Reads the metrics of the process that delivers a kind. `kind: undefined` drops that label. */
export async function scrape(installation: Installation, kind: SubscriptionKind): Promise<Scrape> {
  const { upstreams } = installation as StartedInstallation;
  const { owner } = requestsByKind[kind].backlogs;
  const { url } = upstreams.find(({ module }) => module === owner) ?? upstreams[0]!;
  const headers = { authorization: `Bearer ${installation.adminKey}` };
  const response = await fetch(`${url}/metrics`, { headers });
  const lines = (await response.text()).split('\n');
  return (name, labels = {}) => {
    const pairs = Object.entries({ kind, ...labels }).flatMap(([label, value]) =>
      value === undefined ? [] : `${label}="${value}"`,
    );
    const line = lines.find(
      (each) => each.split(/[{ ]/)[0] === name && pairs.every((pair) => each.includes(pair)),
    );
    return line === undefined ? undefined : Number(line.split(' ').at(-1));
  };
}
