import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../../support/free-port.mjs';
import { loadPackage } from '../clients.mjs';
import { startServer } from '../servers.mjs';

const CLIENT = 'amqplib@2.4.4';

const startNode = ({ port, epmdPort, nodePort }) =>
  startServer('rabbitmq-server', [], {
    ready: /Server startup complete/,
    files: {
      'rabbitmq.conf': `listeners.tcp.1 = 127.0.0.1:${port}\n`,
      plugins: '[].',
    },
    env: (directory) => ({
      // Debian's command of the same name changes to the user and the directories of its service.
      PATH: `/usr/lib/rabbitmq/bin:${process.env.PATH}`,
      HOME: directory,
      ERL_EPMD_PORT: epmdPort,
      ERL_EPMD_ADDRESS: '127.0.0.1',
      RABBITMQ_NODENAME: 'bench@localhost',
      RABBITMQ_DIST_PORT: nodePort,
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '-kernel inet_dist_use_interface {127,0,0,1}',
      RABBITMQ_CONFIG_FILE: join(directory, 'rabbitmq.conf'),
      RABBITMQ_ENABLED_PLUGINS_FILE: join(directory, 'plugins'),
      RABBITMQ_MNESIA_BASE: join(directory, 'data'),
      RABBITMQ_LOG_BASE: directory,
      RABBITMQ_LOGS: '-',
    }),
  });

/** A quorum queue of RabbitMQ on one node, with publisher confirms. */
export const rabbitmq = {
  async start() {
    await loadPackage(CLIENT);
    const [port, epmdPort, nodePort] = await Promise.all([freePort(), freePort(), freePort()]);
    // Otherwise Erlang starts this name server as a daemon, which outlives the benchmark.
    const args = ['-d', '-address', '127.0.0.1', '-port', epmdPort];
    const epmd = await startServer('epmd', args, { ready: /epmd running/ });
    try {
      const { output, pid, stop } = await startNode({ port, epmdPort, nodePort });
      const title = `${/RabbitMQ \d[\d.]+/.exec(output)?.[0] ?? 'RabbitMQ'}, with ${CLIENT}`;
      return {
        title,
        target: { port },
        processes: { server: pid },
        stop: () => stop().finally(epmd.stop),
      };
    } catch (error) {
      await epmd.stop();
      throw error;
    }
  },

  async open({ port }, name) {
    const amqp = await loadPackage(CLIENT);
    const connect = () => amqp.connect(`amqp://127.0.0.1:${port}`, { noDelay: true });
    const [sending, receiving] = [await connect(), await connect()];
    const sender = await sending.createConfirmChannel();
    await sender.assertQueue(name, { durable: true, arguments: { 'x-queue-type': 'quorum' } });
    const sendToQueue = promisify(sender.sendToQueue).bind(sender);
    const sendOne = (data) =>
      sendToQueue(name, Buffer.from(JSON.stringify(data)), { persistent: true });
    return {
      send: (messages) => Promise.all(messages.map(sendOne)),
      async work(max, tally) {
        const channel = await receiving.createChannel();
        await channel.prefetch(max);
        await channel.consume(name, (message) => {
          const { n } = JSON.parse(message.content);
          tally.received(n);
          channel.ack(message);
          tally.acknowledged(n);
        });
        await tally.completed;
        await channel.close();
      },
      async remove() {
        await receiving.close();
        await sender.deleteQueue(name);
        await sending.close();
      },
    };
  },
};
