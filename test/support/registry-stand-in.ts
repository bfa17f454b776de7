import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';

import avsc from 'avsc';

/** A schema as Confluent's API returns it. */
export interface StoredSchema {
  readonly schema: string;
  readonly schemaType?: string;
  readonly references?: readonly { name: string; subject: string; version: number }[];
}

/** A response. A body that is no string is sent as JSON. */
export interface RegistryReply {
  readonly status: number;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Confluent's frame before a payload. */
export function framed(id: number, payload: Buffer | string): Buffer {
  const frame = Buffer.alloc(5);
  frame.writeUInt32BE(id, 1);
  return Buffer.concat([frame, Buffer.from(payload)]);
}

/** A registered Avro schema. */
export interface AvroWriter {
  readonly id: number;
  /** A value as an AvroSerializer writes it. */
  frame(value: unknown): Buffer;
  /** Only the payload. */
  encode(value: unknown): Buffer;
}

/** The schema of `{ id: 'order-4711', total: 30 }`. */
export const orderSchema = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'total', type: 'int' },
  ],
};

/** The part of a schema registry that readers use, in memory. */
export class RegistryStandIn {
  /** The paths that were asked for, without Millrace's regular check. */
  readonly requests: string[] = [];
  /** The last request's header. */
  authorization: string | undefined;
  /** By path. */
  readonly replies = new Map<string, RegistryReply>();
  /** Replaces every reply, until `resume`. */
  private fault: RegistryReply | 'hang up' | undefined;
  private held: (() => void)[] | undefined;
  private lastId = 0;

  private constructor(
    private readonly server: Server,
    private readonly scheme: string,
  ) {
    server.on('request', (request, response) => {
      if (!request.url!.endsWith('/2147483647')) this.requests.push(request.url!);
      this.authorization = request.headers.authorization;
      if (this.held === undefined) this.answer(request, response);
      else this.held.push(() => this.answer(request, response));
    });
  }

  static async start(tls?: { cert: string; key: string }): Promise<RegistryStandIn> {
    const server = tls ? createTlsServer(tls) : createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return new RegistryStandIn(server, tls ? 'https' : 'http');
  }

  get url(): string {
    return `${this.scheme}://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** For `startModules` and `settingsOf`. */
  get settings() {
    return { registry: { connection: { url: this.url } } };
  }

  /** For `startInstallation`, and for a real program. */
  get env() {
    return { SCHEMA_REGISTRY_URL: this.url };
  }

  /** Stores a schema. @returns its id, which no process has cached */
  register(schema: StoredSchema, id = (this.lastId += 1)): number {
    this.replies.set(`/schemas/ids/${id}`, { status: 200, body: schema });
    return id;
  }

  /** Stores version 1 of a subject, for references. */
  registerSubject(subject: string, schema: StoredSchema): void {
    const path = `/subjects/${encodeURIComponent(subject)}/versions/1?deleted=true`;
    this.replies.set(path, { status: 200, body: schema });
  }

  /** Registers an Avro schema under a new id. */
  avro(schema: unknown = orderSchema): AvroWriter {
    const id = this.register({ schema: JSON.stringify(schema) });
    const type = avsc.Type.forSchema(schema as avsc.Schema);
    const encode = (value: unknown): Buffer => type.toBuffer(value);
    return { id, encode, frame: (value) => framed(id, encode(value)) };
  }

  /** Hangs up on each request, or gives each this reply. It keeps its port. */
  stop(fault: RegistryReply | 'hang up' = 'hang up'): void {
    this.fault = fault;
  }

  /** Leaves requests unanswered until `resume`. */
  hold(): void {
    this.held ??= [];
  }

  /** Ends `stop` and `hold`. */
  resume(): void {
    const { held = [] } = this;
    this.fault = this.held = undefined;
    for (const answer of held) answer();
  }

  async close(): Promise<void> {
    this.server.close().closeAllConnections();
    await once(this.server, 'close');
  }

  private answer({ url, socket }: IncomingMessage, response: ServerResponse): void {
    const missing = { status: 404, body: { error_code: 40_403, message: 'Schema not found' } };
    // Like Confluent's registry, it falls back to the default context.
    const stored = this.replies.get(url!) ?? this.replies.get(url!.split('?subject=')[0]!);
    const reply: RegistryReply | 'hang up' = this.fault ?? stored ?? missing;
    if (reply === 'hang up') return void socket.destroy();
    const { status, headers, body = '' } = reply;
    response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body));
  }
}
