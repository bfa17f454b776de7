import { freePort } from '../../support/free-port.mjs';
import { loadPackage } from '../clients.mjs';
import { startServer } from '../servers.mjs';

const CLIENT = 'nats@2.29.3';

/** A work queue of NATS JetStream in files, which the server does not sync for each message. */
export const nats = {
  async start() {
    await loadPackage(CLIENT);
    const port = await freePort();
    const args = ['--jetstream', '--store_dir', '.', '--addr', '127.0.0.1', '--port', port];
    const { output, stop } = await startServer('nats-server', args, { ready: /Server is ready/ });
    return { title: `NATS ${/Version:\s+(\S+)/.exec(output)?.[1]}`, target: { port }, stop };
  },

  async open({ port }, name) {
    const { connect } = await loadPackage(CLIENT);
    const servers = `127.0.0.1:${port}`;
    const [sending, receiving] = [await connect({ servers }), await connect({ servers })];
    const { streams, consumers } = await sending.jetstreamManager();
    await streams.add({ name, subjects: [name], retention: 'workqueue', storage: 'file' });
    await consumers.add(name, {
      durable_name: name,
      ack_policy: 'explicit',
      max_ack_pending: 20_000,
    });
    const stream = sending.jetstream();
    return {
      send: (messages) =>
        Promise.all(messages.map((data) => stream.publish(name, JSON.stringify(data)))),
      async work(max, tally) {
        const callback = (message) => {
          const { n } = message.json();
          tally.received(n);
          message.ack();
          tally.acknowledged(n);
        };
        const consumer = await receiving.jetstream().consumers.get(name, name);
        const messages = await consumer.consume({ max_messages: max, callback });
        await tally.completed;
        messages.stop();
      },
      async remove() {
        await receiving.close();
        await streams.delete(name);
        await sending.close();
      },
    };
  },
};
