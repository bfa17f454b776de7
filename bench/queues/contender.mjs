import { join } from 'node:path';
import { Worker } from '../support/worker.mjs';

/** The messages of a first measurement, when the system's rate is not known yet. */
const FIRST_COUNT = 2_000;

/** A running system, and the process of its load. */
export class Contender {
  load = new Worker(join(import.meta.dirname, 'load.mjs'));
  /** The last rate of each shape of load. */
  #rates = new Map();

  constructor(name, server, from) {
    this.name = name;
    this.server = server;
    this.from = from;
  }

  /**
   * Rejects with the reason if the system cannot run here.
   * @param from the URL of the module whose `systems` has it
   */
  static async start(name, from = import.meta.resolve('./systems/index.mjs')) {
    const { systems } = await import(from);
    return new Contender(name, await systems[name].start(), from);
  }

  /** Creates a queue for `count` messages. */
  open(count, shape) {
    const { name, from, server } = this;
    return this.load.call('open', { name, from, target: server.target, count, shape });
  }

  /** Passes `messages` through a new queue, or as many as take about `seconds`. */
  async measure(shape, { messages, seconds }) {
    const rate = shape.perSecond ?? this.#rates.get(shape);
    await this.open(Math.min(messages, rate ? Math.ceil(rate * seconds) : FIRST_COUNT), shape);
    const figures = await this.load.call('flow', { ...shape, processes: this.server.processes });
    await this.load.call('remove');
    this.#rates.set(shape, figures.perSecond);
    return figures;
  }

  stop() {
    this.load.stop();
    return this.server.stop();
  }
}
