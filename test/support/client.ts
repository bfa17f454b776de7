import {
  Millrace,
  type MillraceOptions,
  type NewEvent,
  type Published,
  type Retry,
} from '@millrace/client';
import { randomBytes } from 'node:crypto';

import type { Installation } from './installation.js';

/** An answer with its body already read. */
export interface Answer<Body = Record<string, unknown>> {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Body;
  /** The path that the header `Location` leads to. */
  readonly location?: string;
}

/** What a call may set beside method and path. */
export interface CallOptions {
  readonly key?: string | null;
  readonly json?: unknown;
  readonly body?: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

export type { Published };

/** A name that no other test has. */
export const uniqueName = (prefix: string): string => `${prefix}-${randomBytes(5).toString('hex')}`;

/** Resolves `Location` like a client behind a proxy that serves Millrace below a path. */
function locationOf(path: string, headers: Headers): string | undefined {
  const location = headers.get('location');
  if (location === null) return undefined;
  const base = 'https://proxy.example/millrace';
  const { href } = new URL(location, base + path);
  if (!href.startsWith(`${base}/`)) throw new Error(`Location ${location} leaves ${base}.`);
  return href.slice(base.length);
}

/** Millrace's REST interface for tests: calls, and the few shapes that all tests need. */
export class MillraceClient {
  constructor(
    readonly installation: Installation,
    private readonly key: string = installation.adminKey,
  ) {}

  /** The same installation seen with another key. */
  as(key: string): MillraceClient {
    return new MillraceClient(this.installation, key);
  }

  /**
   * Sends a request. The tests' topics are open to tenants, so a webhook, batch subscription or export that
   * has no tenant confirms that it is for all of them, if Millrace asks for that.
   * With `tenant: undefined`, it does not.
   */
  async call<Body = Record<string, unknown>>(
    method: string,
    path: string,
    options: CallOptions = {},
  ): Promise<Answer<Body>> {
    const answer = await this.send<Body>(method, path, options);
    const { json } = options;
    const isAsked =
      answer.status === 400 && answer.body.detail?.includes('has events of customers');
    if (!isAsked || !json || ('tenant' in json && json.tenant === undefined)) return answer;
    return this.send<Body>(method, path, { ...options, json: { ...json, allTenants: true } });
  }

  private async send<Body>(
    method: string,
    path: string,
    { key = this.key, json, body, headers = {} }: CallOptions = {},
  ): Promise<Answer<Body>> {
    const answer = await fetch(this.installation.url(method, path), {
      method,
      headers: {
        ...(key === null ? {} : { authorization: `Bearer ${key}` }),
        ...(json === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      body: json === undefined ? body : JSON.stringify(json),
    });
    const text = await answer.text();
    const { status } = answer;
    const received = text.startsWith('{') || text.startsWith('[') ? JSON.parse(text) : { text };
    const contentType = answer.headers.get('content-type') ?? '';
    const exchange = { method, path, sent: json, status, contentType, received };
    const faults = this.installation.faults?.(exchange) ?? [];
    if (faults.length > 0) throw new Error(faults.join('\n'));
    const location = locationOf(path, answer.headers);
    return { status, headers: answer.headers, body: received as Body, location };
  }

  /** The unparsed response to a GET. */
  async text(path: string): Promise<string> {
    const headers = { authorization: `Bearer ${this.key}` };
    return (await fetch(this.installation.url('GET', path), { headers })).text();
  }

  /** A call that must succeed. */
  async must<Body = Record<string, unknown>>(
    method: string,
    path: string,
    options?: CallOptions,
  ): Promise<Body> {
    const answer = await this.call<Body>(method, path, options);
    if (answer.status >= 300)
      throw new Error(`${method} ${path}: ${answer.status} ${JSON.stringify(answer.body)}`);
    return answer.body;
  }

  /** Makes a topic and tells its name. Unlike a user's topic, it is open to tenants by default. */
  async createTopic(topic: Record<string, unknown> = {}, name = uniqueName('topic')) {
    await this.must('PUT', `/v1/topics/${name}`, { json: { openToTenants: true, ...topic } });
    return name;
  }

  /** Makes a stream subscription and tells its id. */
  async createStream(topic: string, more: Record<string, unknown> = {}): Promise<string> {
    const id = uniqueName('stream');
    await this.must('POST', '/v1/subscriptions', {
      json: { id, topic, kind: 'stream', start: 'earliest', ...more },
    });
    return id;
  }

  /** Makes a queue and tells its id. A tenant's key needs `{ id: undefined }`. */
  async createQueue(topic: string, more: Record<string, unknown> = {}): Promise<string> {
    const json = { id: uniqueName('queue'), topic, kind: 'queue', ...more };
    return (await this.must<{ id: string }>('POST', '/v1/subscriptions', { json })).id;
  }

  /** Makes a webhook subscription to an address and tells its id. */
  async createWebhook(
    topic: string,
    webhook: Readonly<Record<string, unknown>>,
    more: Readonly<Record<string, unknown>> = {},
  ): Promise<string> {
    const id = uniqueName('webhook');
    await this.must('POST', '/v1/subscriptions', {
      json: { id, topic, kind: 'webhook', webhook, ...more },
    });
    return id;
  }

  /** Makes a key and tells it. */
  async createKey(rights: Record<string, unknown>): Promise<string> {
    const { key } = await this.must<{ key: string }>('POST', '/v1/keys', {
      json: { id: uniqueName('key'), ...rights },
    });
    return key;
  }

  /** Publishes through `@millrace/client`. It never retries, so that no failure stays hidden. */
  publish(topic: string, data: unknown, attributes: NewEvent = {}): Promise<Published> {
    const onRetry = ({ error }: Retry) => {
      throw error;
    };
    return this.library({ onRetry }).publish(topic, { ...attributes, data });
  }

  /** A new `@millrace/client` with this key. Each request goes to the process that has its route. */
  library(options: MillraceOptions = {}): Millrace {
    const { fetch: send, ...others } = options;
    return new Millrace({ ...this.connection(send), ...others });
  }

  /** The options with which `library` reaches the installation. */
  connection(
    send: MillraceOptions['fetch'] = (...all) => fetch(...all),
  ): Pick<MillraceOptions, 'url' | 'apiKey' | 'fetch'> {
    const url = 'http://gateway.test';
    return {
      url,
      apiKey: this.key,
      fetch: (address, init) =>
        send(this.installation.url(init.method!, address.slice(url.length)), init),
    };
  }
}
