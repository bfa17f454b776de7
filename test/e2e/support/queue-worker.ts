import type { Answer, MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';

/** A leased message whose data is a label. */
export interface Message {
  readonly receipt: string;
  readonly messageId: string;
  readonly deliveryCount: number;
  readonly event: { readonly data: string };
}

export const labelsOf = (messages: readonly Message[]): readonly string[] =>
  messages.map(({ event }) => event.data);

/** A worker of one queue. Its leases outlast every test. */
export class QueueWorker {
  readonly path: string;

  constructor(
    private readonly millrace: MillraceClient,
    readonly id: string,
  ) {
    this.path = `/v1/queues/${id}`;
  }

  /** Asks once, and does not wait for messages. */
  async receive(max = 100, more: object = {}): Promise<{ messages: Message[]; status?: string }> {
    const { status, body } = await this.post('receive', {
      max,
      waitSeconds: 0,
      leaseSeconds: 600,
      ...more,
    });
    if (status !== 200) throw new Error(`receive: ${JSON.stringify(body)}`);
    return body as { messages: Message[] };
  }

  /** Asks until it has this many messages. */
  async lease(count: number, more: object = {}): Promise<readonly Message[]> {
    const leased: Message[] = [];
    await eventually(
      async () => leased.push(...(await this.receive(count - leased.length, more)).messages),
      (length) => length === count,
    );
    return leased;
  }

  /** Settles messages, and expects success for each. */
  async settle(verb: string, messages: readonly Message[], more: object = {}): Promise<void> {
    const receipts = messages.map(({ receipt }) => receipt);
    const { body } = await this.post(verb, { receipts, ...more });
    const results = messages.map((_, index) => ({ index, ok: true }));
    if (JSON.stringify(body) !== JSON.stringify({ results }))
      throw new Error(`${verb}: ${JSON.stringify(body)}`);
  }

  /** Repeats the request while the queue has no owner, as a worker must. */
  post(verb: string, json?: object): Promise<Answer> {
    return eventually(
      () => this.millrace.call('POST', `${this.path}/${verb}`, { json }),
      ({ status }) => status !== 503,
    );
  }
}
