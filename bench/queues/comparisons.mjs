/** The scenarios that every system runs. `metrics` gets the figures of one round, by system. */
import { against, atLeast, atMost, metric } from '../webhooks/metric.mjs';

const ONE = { senders: 64, perSend: 1, perReceive: 10 };
/** Sends and receives of 100. */
export const HUNDRED = { senders: 8, perSend: 100, perReceive: 100 };

/** Millrace's figure, once beside that of each other system. */
const besidePeers = ({ millrace, ...peers }, name, unit, figureOf, aims = {}) =>
  Object.keys(peers)
    .sort()
    .map((peer) =>
      metric(name, unit, millrace && figureOf(millrace), {
        reference: against(peer, figureOf(peers[peer])),
        aim: millrace && aims[peer],
      }),
    );

const rates = (aims) => (round) => [
  metric('CPU', 'µs', round.millrace?.cpu),
  metric('messages', '/s', round.millrace?.perSecond),
  ...besidePeers(round, 'messages', '/s', ({ perSecond }) => perSecond, aims),
];

function latencies(round, share, aim) {
  const { millrace } = round;
  const name = `send to receive ${share}`;
  return [
    metric(name, 'ms', millrace?.received[share], {
      reference: against('publish to 202', millrace?.stored[share]),
      aim: millrace && aim,
    }),
    ...besidePeers(round, name, 'ms', ({ received }) => received[share]),
  ];
}

const faster = atLeast(1, 'ratio');

/** `warmUp` is the shape of load that prepares a system for the scenario. */
export const comparisons = {
  single: { shape: ONE, warmUp: ONE, metrics: rates({ elasticmq: atLeast(1.5, 'ratio') }) },
  batch: {
    shape: HUNDRED,
    warmUp: HUNDRED,
    metrics: rates({ rabbitmq: faster, bullmq: faster, 'pg-boss': faster }),
  },
  latency: {
    shape: { ...ONE, perSecond: 500 },
    warmUp: ONE,
    seconds: 10,
    metrics: (round) => [
      ...latencies(round, 'p50', atMost(1.5, 'ratio')),
      ...latencies(round, 'p99', atMost(15)),
    ],
  },
};
