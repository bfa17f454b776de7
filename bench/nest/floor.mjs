/**
 * The smallest loop that does a queue's work for Nest: a server hands out records from memory over
 * HTTP, and a client passes them to Nest's `handleMessage`. It has no Kafka, no Postgres and no order.
 */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { ServerKafka } from '@nestjs/microservices';

const base64 = (text) => Buffer.from(text).toString('base64');

/** @param recordAt gives the key and the value at an offset. @returns the server, which listens */
export async function serveRecords(recordAt) {
  let next = 0;
  const server = createServer(async (incoming, response) => {
    const messages = Array.from({ length: (await json(incoming)).max }, () => {
      const { key = '', value } = recordAt(next);
      return { offset: next++, key: base64(key), value: base64(value) };
    });
    response.end(JSON.stringify(messages));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

/** A Nest strategy that always has its next 500 records on the way. */
export class FloorServer extends ServerKafka {
  constructor(port, topic, concurrency = 1) {
    super({});
    Object.assign(this, { port, topic, concurrency });
  }

  getRouteFromPattern(pattern) {
    return pattern;
  }

  async receive(ack) {
    const sent = request({ host: '127.0.0.1', port: this.port, method: 'POST' });
    return json((await once(sent.end(JSON.stringify({ max: 500, ack })), 'response'))[0]);
  }

  listen(callback) {
    const [{ topic }, done] = [this, []];
    const messages = async function* () {
      for (let next = this.receive([]); ;) {
        const received = await next;
        next = this.receive(done.splice(0));
        yield* received;
      }
    }.call(this);
    const work = async () => {
      for await (const { offset, key, value } of messages) {
        const bytes = { key: Buffer.from(key, 'base64'), value: Buffer.from(value, 'base64') };
        await this.handleMessage({ topic, partition: 0, message: { ...bytes, headers: {} } });
        done.push(offset);
      }
    };
    for (let slot = 0; slot < this.concurrency; slot += 1) void work();
    callback();
  }
}
