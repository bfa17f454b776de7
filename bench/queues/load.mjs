/** The senders and receivers of one system, in a process of their own. */
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicMs } from '../support/monotonic.mjs';
import { answerCalls } from '../support/worker.mjs';
import { cpuSecondsByName } from './processes.mjs';
import { PROBE, Tally } from './tally.mjs';

const BYTES = 300;
const TEXT = 'a pencil, '.repeat(BYTES).slice(0, BYTES - '{"n":,"text":""}'.length);

const messageOf = (n) => ({ n, text: TEXT.slice(String(n).length) });
const times = (length, work) => Promise.all(Array.from({ length }, work));

let queue;
let tally;

/** Each sender has one call in flight. `perSecond` paces them all together. */
function send({ senders, perSend, perSecond = Infinity }) {
  const startedAt = monotonicMs();
  let next = 0;
  return times(senders, async () => {
    while (next < tally.count) {
      const from = next;
      const to = Math.min(from + perSend, tally.count);
      next = to;
      const waitMs = startedAt + (from * 1000) / perSecond - monotonicMs();
      if (waitMs > 0) await pause(waitMs);
      const sentAt = monotonicMs();
      await queue.send(Array.from({ length: to - from }, (_, index) => messageOf(from + index)));
      tally.stored(from, to, sentAt);
    }
  });
}

const receive = ({ receivers, perReceive }) =>
  Promise.all([tally.completed, times(receivers, () => queue.work(perReceive, tally))]);

/** Sends to receivers that wait. `cpu` is in microseconds per message, by name of process. */
async function timedSend({ processes, ...shape }) {
  // The clock starts when the senders have connections and the new queue delivers.
  await times(shape.senders, () => queue.send([messageOf(PROBE)]));
  while (tally.probes < shape.senders) await pause(10);
  const pids = { ...processes, clients: process.pid };
  const before = cpuSecondsByName(pids);
  const from = monotonicMs();
  await Promise.all([send(shape), tally.completed]);
  const cpu = Object.entries(cpuSecondsByName(pids)).map(([name, seconds]) => [
    name,
    ((seconds - before[name]) * 1e6) / tally.count,
  ]);
  return { ...tally.figures(from), cpu: Object.fromEntries(cpu) };
}

answerCalls({
  /** Creates a queue for `count` messages. The other calls use it. */
  async open({ name, from, target, count, shape }) {
    const { systems } = await import(from);
    queue = await systems[name].open(target, `bench-${Date.now()}`, shape);
    tally = new Tally(count);
  },
  /** Sends and receives at the same time. */
  async flow(shape) {
    const [figures] = await Promise.all([timedSend(shape), receive(shape)]);
    return figures;
  },
  fill: send,
  async drain(shape) {
    const from = monotonicMs();
    await receive(shape);
    return tally.figures(from);
  },
  remove: () => queue.remove(),
});
