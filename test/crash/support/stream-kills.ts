import { eventually } from '../../support/eventually.js';
import { checkDelivery } from '../checker/check-delivery.js';
import { Load } from './load.js';
import { LiveReader, readAll } from './read-all.js';
import { createLoadTopic, type Part, type RealMillrace } from './real-millrace.js';

const KEYS = 16;
const EVENTS_BETWEEN = 150;
const KILLS = 2;

const moreThan = (count: number) => (now: number) => now > count;

/**
 * Kills a part twice while events are published and read.
 * @param others further loads, which end with its own
 * @returns lost and reordered events
 */
export async function faultsOfStreams(
  millrace: RealMillrace,
  part: Part,
  others: readonly Load[] = [],
): Promise<readonly string[]> {
  const [live, afterwards] = [`live-${part}`, `afterwards-${part}`];
  await createLoadTopic(millrace, part, [live, afterwards]);
  const reader = new LiveReader(millrace, live);
  const load = new Load(millrace, { topic: part, keys: KEYS });
  for (let kills = 0; kills < KILLS; kills += 1) {
    await eventually(() => load.count, moreThan(load.count + EVENTS_BETWEEN), 60);
    await millrace.kill(part);
    if (part === 'everything' || part === 'application') await millrace.start();
  }
  await eventually(() => load.count, moreThan(load.count + EVENTS_BETWEEN), 60);
  const [acknowledged] = await Promise.all([load.stop(), ...others.map((each) => each.stop())]);
  const arrived = [await reader.readUntil(acknowledged), await readAll(millrace, afterwards)];
  return arrived.flatMap((events) => checkDelivery(acknowledged, events).faults);
}
