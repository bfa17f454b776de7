/**
 * A queue system. `start` runs in the benchmark's process, and `open` in that of the load.
 * @typedef {object} System
 * @property {() => Promise<Server>} start
 * @property {(target: object, name: string, shape: object) => Promise<Queue>} open creates a queue
 *
 * @typedef {object} Server
 * @property {string} title
 * @property {object} target what `open` needs
 * @property {Record<string, number>} [processes] the ids of its processes, by name
 * @property {() => Promise<void>} stop
 *
 * @typedef {object} Queue
 * @property {(messages: object[]) => Promise<unknown>} send resolves when the server has confirmed all
 * @property {(max: number, tally: object) => Promise<void>} work runs one receiver until the tally
 *   is complete
 * @property {() => Promise<void>} remove deletes the queue and closes the connections
 */
import { bare } from './bare.mjs';
import { bullmq } from './bullmq.mjs';
import { elasticmq } from './elasticmq.mjs';
import { millrace } from './millrace.mjs';
import { nats } from './nats.mjs';
import { pgBoss } from './pg-boss.mjs';
import { rabbitmq } from './rabbitmq.mjs';

/** @type {Record<string, System>} */
export const systems = { millrace, bare, elasticmq, nats, rabbitmq, bullmq, 'pg-boss': pgBoss };
