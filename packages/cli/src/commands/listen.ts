import type { StoredMessage } from '@millrace/client';
import { request as http } from 'node:http';
import { request as https } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { Webhook } from 'standardwebhooks';

import type { Command } from '../command.js';
import { codeOf, Failure } from '../failure.js';
import { webhookBodyOf } from '../payload.js';
import { Reading, withSelection, type Selection } from '../reading.js';
import { listenSecret } from '../secrets.js';
import type { Session } from '../session.js';
import { printable } from '../text.js';
import { httpUrl } from '../values.js';

const ANSWER_MS = 30_000;
const RETRY_MS = 500;
/** A receiver that restarts breaks its connections; so does a proxy or a container before it. */
const BROKEN = new Set<unknown>(['ECONNRESET', 'EPIPE']);
/** Time for a restart, after which an event that ends its receiver must not block the others. */
const MAX_BROKEN = 120;

/** Adds `millrace listen`. */
export function addListen(program: Command, session: () => Session): void {
  withSelection(program.command('listen [topic]'))
    .summary('send events to a receiver on this machine, as signed webhooks')
    .description(
      'Posts each new event to your receiver, with the body and signature of a webhook. Millrace needs no access to your machine. The secret is MILLRACE_WEBHOOK_SECRET, or one that is created once and kept.',
    )
    .option('--forward <url>', "your receiver's address", httpUrl)
    .option('--print-secret', 'print the signing secret and end')
    .examples(
      'listen --print-secret',
      'listen orders --forward http://localhost:3000/hook --from 10m',
    )
    .action((topic, options) => listen(session(), topic, options));
}

interface Options extends Selection {
  readonly forward?: string;
  readonly printSecret?: boolean;
}

async function listen(session: Session, topic: string | undefined, options: Options) {
  const secret = listenSecret(session.host.env);
  if (options.printSecret) return session.show({ secret }, secret);
  if (topic === undefined || options.forward === undefined)
    throw new Failure('usage', 'Give a topic and --forward URL, or --print-secret.');
  const forwarder = new Forwarder(session, options.forward, new Webhook(secret));
  session.note('Your receiver needs the secret that `millrace listen --print-secret` prints.');
  const reading = new Reading(session, topic, options);
  for await (const lines of reading.lines())
    for (const line of lines) await forwarder.forward(line);
  reading.requireWhole();
  if (forwarder.failed > 0) throw new Failure('failed', `Failed deliveries: ${forwarder.failed}.`);
}

class Forwarder {
  failed = 0;

  constructor(
    private readonly session: Session,
    private readonly url: string,
    private readonly signer: Webhook,
  ) {}

  async forward(line: string): Promise<void> {
    const message = JSON.parse(line) as StoredMessage;
    const { messageId, partition, offset, event } = message;
    const { status, error } = await this.deliver(messageId, webhookBodyOf(line, message));
    if (status === undefined || status >= 300) this.failed += 1;
    await this.session.show(
      { messageId, partition, offset, type: event.type, status, error },
      printable(`${status ?? error}  ${partition}:${offset}  ${event.type}  ${messageId}`),
    );
  }

  /** Waits for a receiver that is down, because developers restart theirs all the time. */
  private async deliver(id: string, body: string): Promise<{ status?: number; error?: string }> {
    const { signal } = this.session;
    for (let attempt = 1, broken = 0; ; attempt += 1) {
      try {
        return { status: await this.post(id, body) };
      } catch (error) {
        signal.throwIfAborted();
        const code = codeOf(error);
        const isRestart = BROKEN.has(code) ? (broken += 1) <= MAX_BROKEN : code === 'ECONNREFUSED';
        if (!isRestart) return { error: code ?? (error as Error).message };
        if (attempt === 1) this.session.note(`Waiting for a receiver at ${this.url}…`);
        await sleep(RETRY_MS, undefined, { signal });
      }
    }
  }

  /** Each request has its own connection, so none meets a socket of a receiver that has ended. */
  private post(id: string, body: string): Promise<number | undefined> {
    const now = new Date();
    const headers = {
      'content-type': 'application/json',
      'webhook-id': id,
      'webhook-timestamp': Math.floor(now.getTime() / 1000),
      'webhook-signature': this.signer.sign(id, now, body),
    };
    const { signal } = this.session;
    const options = { method: 'POST', headers, agent: false, timeout: ANSWER_MS, signal };
    return new Promise((resolve, reject) => {
      const request = (this.url.startsWith('https:') ? https : http)(this.url, options);
      request.on('response', (response) => resolve(response.resume().statusCode));
      request.on('timeout', () => request.destroy(new Error('no answer')));
      request.on('error', reject).end(body);
    });
  }
}
