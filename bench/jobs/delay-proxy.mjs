/** A TCP proxy in a process of its own. It holds all bytes for 1 ms, in both directions. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { answerCalls } from '../support/worker.mjs';

const DELAY_MS = 1;
/** The proxy reads nothing while it sleeps, so it notices concurrent bytes at most this late. */
const SLEEP_MS = 0.3;
/** Linux ends a sleep about this late. */
const SLACK_MS = 0.08;

const never = new Int32Array(new SharedArrayBuffer(4));
const held = [];

/** A timer of 1 ms would fire after 0 to 2 ms, depending on the traffic. */
function release() {
  const leftMs = () => held[0].at - SLACK_MS - performance.now();
  Atomics.wait(never, 0, 0, Math.min(leftMs(), SLEEP_MS));
  while (held.length > 0 && leftMs() <= 0) held.shift().act();
  if (held.length > 0) setImmediate(release);
}

function later(act) {
  if (held.push({ at: performance.now() + DELAY_MS, act }) === 1) setImmediate(release);
}

function pass(from, to) {
  from.on('data', (chunk) => later(() => to.write(chunk)));
  from.on('end', () => later(() => to.end()));
  from.on('error', () => later(() => to.destroy()));
}

answerCalls({
  async open({ host, port }) {
    const options = { noDelay: true, allowHalfOpen: true };
    const server = createServer(options, (client) => {
      const upstream = connect({ ...options, host: '127.0.0.1', port });
      pass(client, upstream);
      pass(upstream, client);
    });
    await once(server.listen(port, host), 'listening');
  },
});
