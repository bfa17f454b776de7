import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';

import type { RegistryConnectionSettings } from '#lib/config/registry.config.js';
import { isJsonObject, jsonOf } from '#lib/json/json-object.js';
import { certificateAdvice } from '#lib/net/certificate-advice.js';
import { RegistryUnavailable } from './registry.errors.js';

/** The time for one request, from the lookup of the name to the last byte. */
const TIMEOUT_MS = 5_000;
/** Four times the largest record in which a registry stores a schema by default. */
export const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

/** Confluent's codes for a missing subject, version and schema. A wrong path has plain 404. */
const NOT_FOUND_CODES: readonly unknown[] = [40_401, 40_402, 40_403];
const APICURIO_NOT_FOUND = /^(?:Artifact|Version|Content)NotFoundException$/;

/** Whether the registry itself says that it lacks something. A proxy's 404 proves nothing. */
function saysNotFound(body: string): boolean {
  const error = jsonOf(body);
  if (!isJsonObject(error)) return false;
  const { error_code: code, name } = error;
  return NOT_FOUND_CODES.includes(code) || APICURIO_NOT_FOUND.test(String(name));
}

function refusalOf(status: number): RegistryUnavailable {
  if (status === 401 || status === 403)
    return new RegistryUnavailable(
      `refuses Millrace (${status}). Check its credentials and rights.`,
    );
  const advice = status < 429 ? ' Check SCHEMA_REGISTRY_URL, with its path.' : '';
  return new RegistryUnavailable(`answers with status ${status}.${advice}`);
}

/** @returns undefined if it is too large */
async function bodyOf(response: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_RESPONSE_BYTES) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** The body of a success, or the registry's word that it has none for Millrace. */
export type Answer = { readonly body: string } | 'not-found' | 'too-large';

/**
 * Sends GET requests to a schema registry. It follows no redirect, so the credentials reach no other
 * server. Requests are rare, so each has its own connection, and none finds a stale one.
 */
export class RegistryConnection {
  private readonly running = new Set<AbortController>();

  constructor(
    readonly settings: RegistryConnectionSettings,
    private readonly timeoutMs = TIMEOUT_MS,
  ) {}

  /** @throws RegistryUnavailable */
  async get(url: string): Promise<Answer> {
    const { status, type, body } = await this.exchange(url);
    if (status === 404 && body !== undefined && saysNotFound(body)) return 'not-found';
    if (status !== 200) throw refusalOf(status);
    if (type.startsWith('text/html'))
      throw new RegistryUnavailable('answers with a web page. Check SCHEMA_REGISTRY_URL.');
    return body === undefined ? 'too-large' : { body };
  }

  /** Ends the running requests. */
  close(): void {
    for (const request of this.running) request.abort();
  }

  private async exchange(url: string) {
    const { authorization, ca } = this.settings;
    const request = new AbortController();
    const timer = setTimeout(() => request.abort(), this.timeoutMs);
    const { signal } = request;
    const headers = { accept: '*/*', ...(authorization && { authorization }) };
    const get = url.startsWith('https:') ? getHttps : getHttp;
    this.running.add(request);
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        get(url, { headers, ca, signal, agent: false }, resolve).on('error', reject);
      });
      const type = response.headers['content-type'] ?? '';
      return { status: response.statusCode!, type, body: await bodyOf(response) };
    } catch (error) {
      if (signal.aborted)
        throw new RegistryUnavailable(`does not answer within ${this.timeoutMs / 1_000} s.`);
      // Only the code, because Node's message has the address.
      const { code = 'no code' } = error as NodeJS.ErrnoException;
      const advice = certificateAdvice(code, 'SCHEMA_REGISTRY_CA_FILE');
      throw new RegistryUnavailable(`cannot be reached (${code}).${advice}`);
    } finally {
      clearTimeout(timer);
      this.running.delete(request);
    }
  }
}
