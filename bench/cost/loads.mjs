/** The loads whose cost is measured. Each returns figures by name. */
import { setTimeout as pause } from 'node:timers/promises';
import { countStored, latencies, p50, p99 } from '../webhooks/figures.mjs';
import { cpuDuring, residentMegabytes } from '../support/meters.mjs';

const WARM_UP_SECONDS = 3;
const CREATING_AT_ONCE = 16;
const IDLE_PARTITIONS = 4;

/**
 * Publishes `perSecond` events/s to one webhook with default settings.
 * @returns CPU milliseconds for each event, and the time from publishing to arrival
 */
export function paced(bench, { perSecond, seconds }) {
  const lasts = WARM_UP_SECONDS + seconds;
  const capacity = Math.ceil(lasts * perSecond);
  return bench.withTopic(async (topic) => {
    await topic.subscribe({ webhook: {}, receiving: { capacity } });
    const publishing = topic.publish({ publishers: 32, perSecond, seconds: lasts, capacity });
    await pause(WARM_UP_SECONDS * 1000);
    const { application, broker } = await cpuDuring(topic.platform, seconds);
    const published = await publishing;
    await topic.delivered(capacity);
    const from = published.startedAt + WARM_UP_SECONDS * 1000;
    const lags = latencies(published, await topic.reports(), { from });
    return {
      'application, ms CPU an event': (application * 1000) / (perSecond * seconds),
      'broker, ms CPU an event': (broker * 1000) / (perSecond * seconds),
      'publish to webhook p50, ms': p50(lags),
      'publish to webhook p99, ms': p99(lags),
    };
  });
}

/** Nobody publishes. @returns percent of a core */
export async function atRest({ platform }, { seconds }) {
  await pause(WARM_UP_SECONDS * 1000);
  const { application, broker } = await cpuDuring(platform, seconds);
  return {
    'application, % of a core': (application * 100) / seconds,
    'broker, % of a core': (broker * 100) / seconds,
  };
}

/** Creates topics with a webhook each, to which nobody publishes. */
export async function addIdleTopics({ platform }, count) {
  const names = Array.from({ length: count }, (_, index) => `idle-${Date.now()}-${index}`);
  const create = async () => {
    for (let topic = names.pop(); topic !== undefined; topic = names.pop()) {
      await platform.call('PUT', `/v1/topics/${topic}`, { partitions: IDLE_PARTITIONS });
      const webhook = { url: 'http://127.0.0.1:9/' };
      await platform.call('POST', '/v1/subscriptions', {
        id: topic,
        topic,
        kind: 'webhook',
        webhook,
      });
    }
  };
  await Promise.all(Array.from({ length: CREATING_AT_ONCE }, create));
}

/**
 * `perSecond` events/s to 20 webhooks, of which one hangs and two fail, and to three streams.
 * It ends on time, also on a machine that is too slow for that rate.
 * @returns the resident memory afterwards, and the rate that was reached
 */
export function mixed(bench, { minutes, perSecond }, platform = bench.platform) {
  const capacity = Math.ceil(minutes * 60 * perSecond);
  const behaviour = [{ hangMs: 3_600_000 }, { failShare: 1 }, { failShare: 1 }];
  return bench.withTopic(async (topic) => {
    for (let index = 0; index < 20; index += 1) {
      await topic.subscribe({ webhook: {}, receiving: { capacity, ...behaviour[index] } });
    }
    const streams = new AbortController();
    const reading = [0, 1, 2].map((index) => readStream(topic, `${topic.name}-s${index}`, streams));
    const seconds = minutes * 60;
    const [published] = await Promise.all([
      topic.publish({ publishers: 16, perSecond, seconds, capacity }),
      pause(seconds * 1_000).then(() => bench.stopPublishing()),
    ]);
    const memory = await residentMegabytes(topic.platform);
    streams.abort();
    await Promise.all(reading);
    return { 'resident memory, MB': memory, 'events/s': countStored(published) / seconds };
  }, platform);
}

/** Reads a stream as NDJSON until the signal aborts, then deletes it. */
async function readStream({ platform, name }, id, { signal }) {
  await platform.call('POST', '/v1/subscriptions', { id, topic: name, kind: 'stream' });
  const headers = { authorization: platform.authorization, accept: 'application/x-ndjson' };
  const answer = await fetch(`${platform.origin}/v1/streams/${id}/events`, { headers, signal });
  try {
    for await (const _ of answer.body);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  await platform.call('DELETE', `/v1/subscriptions/${id}`);
}
