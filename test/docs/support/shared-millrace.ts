import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { emptyInstallation } from '../../support/empty-installation.js';
import { eventually } from '../../support/eventually.js';
import type { Block } from './blocks.js';
import { Ports } from './ports.js';
import { millraceVariables, runPage } from './run-page.js';
import { Session } from './session.js';

/** Whether a page asks for the shared Millrace instead of starting its own. */
export const sharesMillrace = (blocks: readonly Block[]): boolean =>
  blocks.some(({ code }) => /^ *use_millrace\b/m.test(code));

/**
 * One Millrace for the pages that call `use_millrace`, because a start costs more than most pages.
 * The pages run one after the other, and each finds it without definitions and events.
 */
export class SharedMillrace {
  private readonly ports = new Ports();
  private session?: Session;
  private dataDir = '';

  /** Starts Millrace, and waits until it is ready. Its webhooks may reach this machine. */
  async start(): Promise<void> {
    this.session = new Session({
      ...(await millraceVariables(this.ports)),
      EMPTY_INSTALLATION: await emptyInstallation(),
      MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
    });
    this.dataDir = join(this.session.checkout, '.millrace');
    await this.succeed('start_millrace');
  }

  /** Deletes what earlier pages have defined, and runs this page. Rejects with Millrace's log. */
  async run(blocks: readonly Block[], variables: Readonly<Record<string, string>>): Promise<void> {
    try {
      await this.deleteDefinitions();
      await runPage(blocks, { ...variables, SHARED_DATA_DIR: this.dataDir }, this.ports.copy());
    } catch (cause) {
      throw new Error(`${String(cause)}\n${this.session!.report()}`, { cause });
    }
  }

  /** Stops Millrace. Rejects if it has failed, or does not stop. */
  async stop(): Promise<void> {
    const { session } = this;
    if (session !== undefined) await this.succeed('stop_all').finally(() => session.close());
  }

  private async succeed(command: string): Promise<void> {
    const { ok } = await this.session!.run(command);
    if (!ok) throw new Error(`${command} failed.\n${this.session!.report()}`);
  }

  private async deleteDefinitions(): Promise<void> {
    for (const kind of ['subscriptions', 'sources', 'schedules', 'keys'])
      for (const { id } of await this.list(kind)) await this.call('DELETE', `${kind}/${id}`);
    for (const { name } of await this.list('topics')) {
      await this.call('DELETE', `topics/${name}?data=delete&force=true`);
      // The next page may use the same name, so the deletion must have come back from Kafka.
      await eventually(
        () => this.send('GET', `topics/${name}/events`),
        ({ status }) => status === 404,
      );
    }
  }

  private async list(kind: string): Promise<readonly Record<string, string>[]> {
    return JSON.parse(await this.call('GET', `${kind}?limit=500`)).data;
  }

  private async call(method: string, path: string): Promise<string> {
    const { status, body } = await this.send(method, path);
    if (status >= 300) throw new Error(`${method} ${path} returned ${status}: ${body}`);
    return body;
  }

  private async send(method: string, path: string): Promise<{ status: number; body: string }> {
    const key = readFileSync(join(this.dataDir, 'admin.key'), 'utf8').trim();
    const url = `http://127.0.0.1:${await this.ports.of('8080')}/v1/${path}`;
    const response = await fetch(url, { method, headers: { authorization: `Bearer ${key}` } });
    return { status: response.status, body: await response.text() };
  }
}
