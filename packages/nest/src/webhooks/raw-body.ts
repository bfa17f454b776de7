import { InternalServerErrorException, Logger, PayloadTooLargeException } from '@nestjs/common';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

/** A request of Express, or one of Fastify, which has Node's request in `raw`. */
export interface HttpRequest {
  readonly headers: IncomingHttpHeaders;
  readonly rawBody?: Uint8Array;
  readonly raw?: IncomingMessage;
}

/** Twice the largest batch. */
const MAX_BYTES = 8 * 1024 * 1024;

const NO_RAW_BODY =
  'A webhook cannot be verified without its raw body: pass { rawBody: true } to NestFactory.create or createNestApplication, and add parsers only with app.useBodyParser.';

/**
 * Returns the bytes that a request's signature covers. It reads a body that no parser has taken,
 * such as a CloudEvent or a batch.
 * @throws HttpException 500 if a parser has kept no copy, 413 above 8 MiB
 */
export async function rawBodyOf(request: HttpRequest): Promise<Uint8Array> {
  if (request.rawBody !== undefined) return request.rawBody;
  const stream = request.raw ?? (request as IncomingMessage);
  if (stream.readableDidRead) {
    // Nest logs no HttpException. The response brings the sentence to the webhook's attempts.
    new Logger('Millrace').error(NO_RAW_BODY);
    throw new InternalServerErrorException(NO_RAW_BODY);
  }
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  // Destroying the request would close the connection before the response.
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
    bytes += chunk.length;
    if (bytes > MAX_BYTES) break;
    chunks.push(chunk);
  }
  if (bytes <= MAX_BYTES) return Buffer.concat(chunks);
  stream.resume();
  throw new PayloadTooLargeException('The body exceeds 8 MiB.');
}
