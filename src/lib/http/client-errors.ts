import { STATUS_CODES, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import type { MillraceError } from '#lib/errors/millrace-error.js';
import { problemOf } from './problem.js';
import {
  BodyIncomplete,
  HeadersTooLarge,
  MalformedHttp,
  RequestTimedOutArriving,
} from './request-errors.js';

interface ClientError extends Error {
  readonly code?: string;
}

/** Converts an error of Node's HTTP parser. */
export function parserError(error: ClientError): MillraceError {
  switch (error.code) {
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new RequestTimedOutArriving('The request did not arrive in time.');
    case 'HPE_HEADER_OVERFLOW':
      return new HeadersTooLarge('The headers are larger than 16 KiB.');
    case 'HPE_INVALID_EOF_STATE':
      return new BodyIncomplete('The connection ended before the request was complete.');
    case undefined:
    default:
      return new MalformedHttp('This is not a valid HTTP/1.1 request.');
  }
}

/** A socket of Node's HTTP server with its current response. */
interface ServedSocket extends Socket {
  readonly _httpMessage?: ServerResponse | null;
}

/** The unfinished response to an earlier request on the connection. */
function pendingResponse({ _httpMessage: response }: ServedSocket): ServerResponse | undefined {
  return response?.req.complete && !response.writableEnded ? response : undefined;
}

function writeAndClose(error: ClientError, socket: Socket): void {
  const { status, headers, body } = problemOf(parserError(error));
  const text = JSON.stringify(body);
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    `content-length: ${Buffer.byteLength(text)}`,
    'connection: close',
  ];
  socket.end(`${lines.join('\r\n')}\r\n\r\n${text}`, () => socket.destroy());
}

/**
 * Responds to an invalid or incomplete request and closes the connection. Waits for the responses
 * to earlier requests on the connection, because a client matches responses by their order.
 */
export function answerClientError(error: ClientError, socket: ServedSocket): void {
  const earlier = pendingResponse(socket);
  if (error.code === 'ECONNRESET' || !socket.writable) socket.destroy();
  else if (earlier) earlier.once('close', () => answerClientError(error, socket));
  else writeAndClose(error, socket);
}
