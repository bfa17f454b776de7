/** One short use of the client, which each runtime runs. */
import { Millrace } from './client/index.js';
import { options, topic, queue, stream, closedUrl } from './settings.mjs';

const millrace = new Millrace(options);

/** Publishes three events without waiting in between, and returns their offsets. */
export async function publish() {
  const calls = [1, 2, 3].map((data) => millrace.publish(topic, { key: 'k', data }));
  return (await Promise.all(calls)).map(({ offset }) => offset);
}

/** Publishes, and returns what a worker and a reader got. */
export async function round() {
  await publish();
  const [worked, read] = [[], []];
  const stop = new AbortController();
  const handle = ({ event }) => void (worked.push(event.data) === 3 && stop.abort());
  await millrace.work(queue, handle, { signal: stop.signal });
  for await (const { event } of millrace.subscribe(stream)) if (read.push(event.data) === 3) break;
  return { worked: worked.sort((a, b) => a - b), read };
}

/** Leaves a call behind that takes most of the client's memory. */
export function abandon() {
  void millrace.publish(topic, { data: 'x'.repeat(options.maxPendingBytes - 1000) });
  return 'left';
}

function onRetry({ error }) {
  throw error;
}

/** Returns the error of a refused connection. */
export const refused = () =>
  new Millrace({ ...options, url: closedUrl, onRetry })
    .publish(topic, {})
    .catch(({ code, mayBeStored }) => ({ code, mayBeStored }));
