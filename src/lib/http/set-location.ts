import type { FastifyReply } from 'fastify';

/**
 * Sets `Location` relative to the request's URL (RFC 9110, section 10.2.2). So it is also right
 * behind a proxy that serves Millrace below a path.
 * @param path below `/v1/`, such as `operations/op-1`
 */
export function setLocation(reply: FastifyReply, path: string): void {
  const folders = reply.request.routeOptions.url!.slice('/v1/'.length).split('/').length - 1;
  reply.header('location', '../'.repeat(folders) + path);
}
