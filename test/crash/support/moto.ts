import { AwsClient } from 'aws4fetch';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { eventually } from '../../support/eventually.js';
import type { S3Call } from '../../support/s3-stand-in.js';

const VERSIONING =
  '<VersioningConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Status>Enabled</Status></VersioningConfiguration>';
const PASSED = /^(?:authorization|content-type|if-none-match|x-amz-.*)$/;

/** An S3 server that others wrote. Its bucket `lake` keeps every version of an object. */
export class Moto {
  private last: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly child: ChildProcess,
    readonly url: string,
  ) {}

  /** @param environment a Python environment with moto */
  static async start(environment: string): Promise<Moto> {
    const child = spawn(
      join(environment, 'bin/python'),
      ['-m', 'moto.server', '-H', '127.0.0.1', '-p', '0'],
      { stdio: ['ignore', 'ignore', 'pipe'] },
    );
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
    try {
      const listening = /Running on (http:[\d/.:]+)\s/;
      await eventually(
        () => log,
        (text) => listening.test(text),
      );
      const url = listening.exec(log)![1]!;
      const client = new AwsClient({ accessKeyId: 'a', secretAccessKey: 'b', service: 's3' });
      for (const [path, body] of [['/lake'], ['/lake?versioning', VERSIONING]]) {
        const { ok, status } = await client.fetch(url + path, { method: 'PUT', body });
        if (!ok) throw new Error(`moto answered ${status} to PUT ${path}`);
      }
      return new Moto(child, url);
    } catch (error) {
      child.kill('SIGKILL');
      throw error;
    }
  }

  /** Passes on one request at a time, so the test does not rely on locks between moto's threads. */
  pass(call: S3Call) {
    const reply = this.last.then(() => this.send(call));
    this.last = reply;
    return reply;
  }

  async stop(): Promise<void> {
    await Promise.allSettled([this.last]);
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit');
  }

  private async send({ method, path, headers, body }: S3Call) {
    const answer = await fetch(this.url + path, {
      method,
      headers: Object.entries(headers).filter(([name]) => PASSED.test(name)) as [string, string][],
      body: method === 'PUT' ? body : undefined,
    });
    const length = { 'content-length': answer.headers.get('content-length') ?? '0' };
    return { status: answer.status, headers: length, body: await answer.text() };
  }
}
