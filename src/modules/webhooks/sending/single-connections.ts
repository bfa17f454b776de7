import { request, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { buildConnector } from 'undici';
import type { Post } from './attempt.js';
import { connectTo } from './connect-to.js';
import { responseHeaderBytes } from './send-limits.js';

/** An interim response as Node reports it. */
type Interim = Pick<IncomingMessage, 'headers'> & { readonly statusCode: number };

/**
 * Opens a new connection for each request with Node's own client. This client accepts more than
 * `ResponseParser`: violations of HTTP that are harmless if no other response follows. It reports
 * to attempts in the same way.
 */
export class SingleConnections {
  private readonly underWay = new Set<Promise<void>>();

  constructor(private readonly connect: buildConnector.connector) {}

  send(post: Post): void {
    const ended = this.exchange(post).finally(() => this.underWay.delete(ended));
    this.underWay.add(ended);
  }

  /** Waits until the running requests have ended and their connections are closed. */
  async close(): Promise<void> {
    while (this.underWay.size > 0) await Promise.all(this.underWay);
  }

  private async exchange(post: Post): Promise<void> {
    let socket: Socket | undefined;
    try {
      socket = await connectTo(new URL(post.origin), this.connect);
      const closed = new Promise((resolve) => socket?.once('close', resolve));
      sendOver(socket, post);
      await closed;
    } catch (error) {
      socket?.destroy();
      post.attempt.onResponseError(error as Error);
    }
  }
}

function sendOver(socket: Socket, { attempt, origin, path, headers, body }: Post): void {
  const { host } = new URL(origin);
  const length = String(body.length);
  const sent = request({
    createConnection: () => socket,
    path,
    method: 'POST',
    headers: ['host', host, 'connection', 'close', ...headers, 'content-length', length],
    maxHeaderSize: responseHeaderBytes,
    insecureHTTPParser: true,
  });
  const start = ({ statusCode = 0, headers: given }: Partial<Interim>): void =>
    attempt.onResponseStart(statusCode, given ?? {});
  const fail = (error: Error): void => attempt.onResponseError(error);
  sent.on('error', fail);
  sent.on('information', start);
  sent.on('upgrade', (response) => {
    start(response);
    socket.destroy();
  });
  sent.on('response', (response) => {
    start(response);
    response.on('data', (chunk: Buffer) => attempt.onResponseData(chunk));
    response.on('end', () => {
      attempt.onResponseEnd();
      // Otherwise Node waits, perhaps for ever, until the receiver has read the whole request.
      if (!sent.writableFinished) socket.destroy();
    });
    response.on('error', fail);
  });
  attempt.onRequestStart({ abort: () => void sent.destroy(new Error('The attempt has ended.')) });
  sent.end(body);
}
