import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';

import { unlessAborted, within } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import { BackupFailed } from './backup.errors.js';
import type { Source } from './copier.js';

const RESPONSE_WITHIN_MS = 10_000;

/** The broker's line: see packages/broker/DESIGN.md, "Snapshots". */
interface Response {
  readonly files?: readonly { path: string; link: string; sizeBytes: number }[];
  readonly error?: string;
}

/** A snapshot of the running embedded broker. It lasts as long as this connection. */
export class BrokerSnapshot {
  private readonly line: Promise<string | undefined>;

  private constructor(private readonly socket: Socket) {
    this.line = new Promise((resolve) => {
      let received = '';
      socket.setEncoding('utf8').on('data', (text: string) => {
        received += text;
        if (text.endsWith('\n')) resolve(received);
      });
      // A connection that fails also closes.
      socket.on('error', () => undefined).once('close', () => resolve(undefined));
    });
  }

  /** Connects, and takes no snapshot yet. @throws BackupFailed */
  static async connect(dataDir: string): Promise<BrokerSnapshot> {
    try {
      const port = Number(await readFile(join(dataDir, 'kafka/snapshot.port'), 'utf8'));
      const socket = connect(port, '127.0.0.1');
      await once(socket, 'connect');
      return new BrokerSnapshot(socket);
    } catch (cause) {
      throw new BackupFailed(
        `The embedded broker does not answer (${messageOf(cause)}): Millrace is starting or stopping, or it uses your own Kafka.`,
        { cause },
      );
    }
  }

  /** @returns the broker's files at this moment @throws BackupFailed */
  async take(signal: AbortSignal): Promise<readonly Source[]> {
    const failure = (reason: string) =>
      new BackupFailed(`The embedded broker took no snapshot: ${reason}.`);
    this.socket.write('snapshot\n');
    const line = await within(RESPONSE_WITHIN_MS, unlessAborted(this.line, signal), () =>
      failure(`it did not answer within ${RESPONSE_WITHIN_MS / 1_000} s`),
    );
    if (line === undefined) throw failure('it has ended');
    const { files, error = '' } = JSON.parse(line) as Response;
    if (files === undefined) throw failure(error);
    return files.map(({ path, link, sizeBytes }) => ({
      path: join('kafka', path),
      from: join('kafka', link),
      sizeBytes,
    }));
  }

  close(): void {
    this.socket.destroy();
  }
}
