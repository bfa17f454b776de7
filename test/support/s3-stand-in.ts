import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo } from 'node:net';

/** A request that has arrived completely. */
export interface S3Call {
  readonly method: string;
  /** As it was sent. */
  readonly path: string;
  /** `s3://bucket/key`. */
  readonly url: string;
  /** False for Millrace's probes. */
  readonly isFile: boolean;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** A response; `hang up` closes the connection instead. */
export type S3Reply =
  | {
      readonly status: number;
      readonly headers?: Readonly<Record<string, string>>;
      readonly body?: string;
    }
  | 'hang up';

/** Decides about a request. @param serve does the store's work, and returns its response */
export type S3Script = (call: S3Call, serve: () => S3Reply) => S3Reply | Promise<S3Reply>;

/** An error in S3's form. */
export const s3Error = (status: number, code: string, more = ''): S3Reply => ({
  status,
  body: `<Error><Code>${code}</Code>${more}</Error>`,
});

/**
 * PUT and HEAD of S3 in memory, with every bucket. It checks the access key and the body's hash,
 * but not the signature.
 */
export class S3StandIn {
  /** By `s3://bucket/key`. */
  readonly objects = new Map<string, Buffer>();
  readonly calls: S3Call[] = [];
  /** How it treats `If-None-Match: *`. */
  condition: 'honoured' | 'ignored' | 'rejected' = 'honoured';
  script: S3Script = (_, serve) => serve();
  private readonly server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => void this.answer(request, Buffer.concat(chunks), response));
  });

  static async start(): Promise<S3StandIn> {
    const standIn = new S3StandIn();
    await once(standIn.server.listen(0, '127.0.0.1'), 'listening');
    return standIn;
  }

  /** The field `files.s3` that leads here. */
  get settings() {
    const endpoint = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
    return { endpoint, accessKeyId: 'test-access', secretAccessKey: 'test-secret' };
  }

  /** The uploads of files so far, including refused ones. */
  get uploads(): readonly S3Call[] {
    return this.calls.filter(({ method, isFile }) => method === 'PUT' && isFile);
  }

  async stop(): Promise<void> {
    this.server.close().closeAllConnections();
    await once(this.server, 'close');
  }

  private async answer(request: IncomingMessage, body: Buffer, response: ServerResponse) {
    const { method = '', url: path = '', headers } = request;
    const url = `s3:/${decodeURIComponent(path)}`;
    const call = { method, path, url, isFile: !url.includes('/_millrace/'), headers, body };
    this.calls.push(call);
    const reply = await this.script(call, () => this.serve(call));
    if (reply === 'hang up') response.destroy();
    else response.writeHead(reply.status, reply.headers).end(reply.body);
  }

  private serve({ method, url, headers, body }: S3Call): S3Reply {
    if (!headers.authorization?.includes('Credential=test-access/'))
      return s3Error(403, 'InvalidAccessKeyId');
    if (headers['x-amz-content-sha256'] !== createHash('sha256').update(body).digest('hex'))
      return s3Error(400, 'XAmzContentSHA256Mismatch');
    const present = this.objects.get(url);
    if (method === 'HEAD')
      return {
        status: present ? 200 : 404,
        headers: { 'content-length': `${present?.length ?? 0}` },
      };
    if (headers['content-length'] === undefined) return s3Error(411, 'MissingContentLength');
    const condition = headers['if-none-match'] === '*' ? this.condition : 'ignored';
    if (condition === 'rejected') return s3Error(501, 'NotImplemented');
    if (condition === 'honoured' && present) return s3Error(412, 'PreconditionFailed');
    this.objects.set(url, body);
    return { status: 200 };
  }
}
