import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

import type { Target } from './load.js';

/** A bug between client and Millrace. If a function returns undefined, nothing is changed. */
export interface Plant {
  /** May respond to a publish itself, so that it never reaches Millrace. */
  publish?(count: number): unknown;
  /** May change the response to a read. */
  read?(events: readonly unknown[]): readonly unknown[];
}

/** Forwards requests to Millrace, but changes some responses: the checker must detect this. */
export class LyingProxy {
  private published = 0;

  private constructor(
    private readonly server: Server,
    readonly target: Target,
  ) {}

  static async start(behind: Target, plant: Plant): Promise<LyingProxy> {
    const server = createServer((request, response) => {
      proxy.forward(behind, plant, request, response).catch((error: unknown) => {
        response.writeHead(502).end(String(error));
      });
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    const { port } = server.address() as AddressInfo;
    const proxy = new LyingProxy(server, {
      url: `http://127.0.0.1:${port}`,
      adminKey: behind.adminKey,
    });
    return proxy;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => {
      this.server.close(resolve);
    });
  }

  private async forward(
    behind: Target,
    plant: Plant,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const body = await buffer(request);
    if (request.method === 'POST') {
      const lie = plant.publish?.((this.published += 1));
      if (lie !== undefined) {
        response.writeHead(202, { 'content-type': 'application/json' }).end(JSON.stringify(lie));
        return;
      }
    }
    const { host: _, 'content-length': __, connection: ___, ...headers } = request.headers;
    const answer = await fetch(behind.url! + request.url!, {
      method: request.method!,
      headers: headers as Record<string, string>,
      body: request.method === 'GET' ? null : body,
    });
    const text = await answer.text();
    response.writeHead(answer.status, { 'content-type': 'application/json' });
    response.end(request.method === 'GET' && answer.ok ? this.changed(text, plant) : text);
  }

  private changed(text: string, plant: Plant): string {
    const poll = JSON.parse(text) as { readonly events?: readonly unknown[] };
    // With the true stats, the reader would wait a minute for a swallowed last event.
    if (poll.events === undefined) return '{"partitions":[]}';
    return JSON.stringify({ ...poll, events: plant.read?.(poll.events) ?? poll.events });
  }
}
