import { negotiate } from '@fastify/accept-negotiator';
import send, { type BaseSendResult } from '@fastify/send';
import { existsSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';

/** The build stores each file in these encodings too; the smallest comes first. */
const SUFFIXES = { br: '.br', gzip: '.gz' };
/** The statuses with which `send` reports a malformed, outside or missing path. */
const NO_SUCH_FILE = [400, 403, 404];

/** Reads the output of scripts/build/console.mjs. Caches nothing, because a build may run at any time. */
export class ConsoleFiles {
  /** @param project the folder that contains web/dist */
  constructor(private readonly project: string) {}

  /** Whether the development dependencies are installed, which a build needs. */
  get canBeBuilt(): boolean {
    return existsSync(join(this.project, 'node_modules/vite'));
  }

  /**
   * The response with a file; undefined if there is no such file.
   * @param folder below web/dist; no `name` leads out of it
   */
  async read(
    folder: string,
    name: string,
    request: IncomingMessage,
  ): Promise<BaseSendResult | undefined> {
    const type = send.mime.getType(name);
    if (type === null) return undefined;
    const encoding = negotiate(request.headers['accept-encoding'] ?? '', ['br', 'gzip'] as const);
    const result = await send(request, encodeURI(name) + (encoding ? SUFFIXES[encoding] : ''), {
      root: join(this.project, 'web/dist', folder),
      acceptRanges: false,
      cacheControl: false,
      contentType: false,
      index: false,
      // Both come from a file's time and size, which can be the same in two images.
      etag: false,
      lastModified: false,
    });
    if (result.type === 'directory' || NO_SUCH_FILE.includes(result.statusCode)) return undefined;
    if (result.type === 'error' && result.statusCode >= 500) throw result.metadata.error;
    if (result.type === 'error') return result;
    const headers = {
      ...result.headers,
      'content-type': send.isUtf8MimeType(type) ? `${type}; charset=utf-8` : type,
      // The name of an asset contains a hash of its content.
      'cache-control': name.startsWith('assets/')
        ? 'public, max-age=31536000, immutable'
        : 'no-cache',
      vary: 'Accept-Encoding',
      ...(encoding && { 'content-encoding': encoding }),
    };
    return { ...result, headers };
  }
}
