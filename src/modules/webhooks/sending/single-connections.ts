import { request, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { buildConnector } from 'undici';
import { connectTo } from '#lib/net/connect-to.js';
import type { Post } from './attempt.js';
import { responseHeaderBytes } from './send-limits.js';

/** An interim response as Node reports it. */
type Interim = Pick<IncomingMessage, 'headers'> & { readonly statusCode: number };

/**
 * Opens a new connection for each request with Node's own HTTP client. That client accepts more
 * than undici: an unexpected 100, and violations of HTTP that are harmless if no other response
 * follows. It calls the same methods of `Attempt` as undici does.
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
      socket = await connectTo(this.connect, post.origin);
      const closed = new Promise((resolve) => socket?.once('close', resolve));
      sendOver(socket, post);
      await closed;
    } catch (error) {
      socket?.destroy();
      post.attempt.onResponseError(undefined, error as Error);
    }
  }
}

function sendOver(socket: Socket, { attempt, origin, path, method, headers, body }: Post): void {
  const { host } = new URL(origin);
  const sent = request({
    createConnection: () => socket,
    path,
    method,
    headers: { host, connection: 'close' },
    maxHeaderSize: responseHeaderBytes,
    insecureHTTPParser: true,
  });
  // The headers are not passed as a list in the options, because OpenTelemetry's instrumentation
  // would name them "0", "1", …
  for (let at = 0; at < headers.length; at += 2) sent.appendHeader(headers[at]!, headers[at + 1]!);
  sent.setHeader('content-length', body.length);
  const controller = { abort: (reason: Error) => void sent.destroy(reason) };
  const start = ({ statusCode = 0, headers: given }: Partial<Interim>): void =>
    attempt.onResponseStart(controller, statusCode, given ?? {});
  const fail = (error: Error): void => attempt.onResponseError(controller, error);
  sent.on('error', fail);
  sent.on('information', start);
  sent.on('upgrade', (response) => {
    start(response);
    socket.destroy();
  });
  sent.on('response', (response) => {
    start(response);
    response.on('data', (chunk: Buffer) => attempt.onResponseData(controller, chunk));
    response.on('end', () => {
      attempt.onResponseEnd();
      // Otherwise Node waits, perhaps for ever, until the receiver has read the whole request.
      if (!sent.writableFinished) socket.destroy();
    });
    response.on('error', fail);
  });
  attempt.onRequestStart(controller);
  sent.end(body);
}
