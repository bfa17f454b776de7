import { SQSServiceException, type BatchResultErrorEntry, type SQS } from '@aws-sdk/client-sqs';

import { sqsClient, type SqsCredentials } from '../../support/sqs.js';
import { untilPasses } from '../../support/until-passes.js';
import {
  checkQueue,
  nameOf,
  type Ack,
  type Message,
  type Received,
} from '../checker/check-queue.js';
import type { Sent, Target } from './load.js';
import type { Leased, Watched } from './watched-queue.js';

type Delivery = Received & Leased;

/** AWS's clients for processes whose ports change. They never repeat a request. */
export class SqsClients {
  private readonly byUrl = new Map<string, SQS>();

  constructor(private readonly credentials: SqsCredentials) {}

  /** The client of a process that is down finds a closed port. */
  of({ url = 'http://127.0.0.1:1' }: Target): SQS {
    if (!this.byUrl.has(url))
      this.byUrl.set(url, sqsClient(url, this.credentials, { maxAttempts: 1 }));
    return this.byUrl.get(url)!;
  }

  destroy(): void {
    for (const client of this.byUrl.values()) client.destroy();
  }
}

/** An SQS queue, through AWS's SDK. Records every response for the checker. */
export class WatchedSqsQueue implements Watched {
  finished = 0;
  /** The failures that a crash or an outage excuses. */
  readonly errors: string[] = [];
  readonly arn: string;
  private readonly ordered: boolean;
  /** In the order of arrival. */
  readonly received: Delivery[] = [];
  private readonly deletes: (Ack & Delivery)[] = [];
  private readonly unexpected = new Set<string>();
  /** The MessageIds of each body. */
  private readonly copies = new Map<string, string[]>();
  private time = 0;

  private constructor(
    private readonly clients: SqsClients,
    readonly name: string,
    readonly url: string,
  ) {
    this.arn = `arn:aws:sqs:us-east-1:000000000000:${name}`;
    this.ordered = name.endsWith('.fifo');
  }

  /** Creates a queue with short leases. Its name decides whether it is a FIFO queue. */
  static async create(
    clients: SqsClients,
    target: Target,
    QueueName: string,
    more: Record<string, string> = {},
  ): Promise<WatchedSqsQueue> {
    const Attributes = {
      VisibilityTimeout: '2',
      ...(QueueName.endsWith('.fifo') && { FifoQueue: 'true' }),
      ...more,
    };
    const { QueueUrl } = await untilPasses(() =>
      clients.of(target).createQueue({ QueueName, Attributes }),
    );
    return new WatchedSqsQueue(clients, QueueName, QueueUrl!);
  }

  /**
   * Sends one request. A FIFO queue also gets the key's previous message again, and must drop it.
   * @returns the messages; undefined unless all are stored
   */
  async send(target: Target, events: readonly Sent[]): Promise<Message[] | undefined> {
    const { key, sequence: first } = events[0]!;
    const repeated = this.ordered && first > 0 ? [{ sequence: first - 1 }] : [];
    const Entries = [...repeated, ...events].map(({ sequence }) => {
      const Id = `${key}_${sequence}`;
      return {
        Id,
        MessageBody: Id,
        ...(this.ordered && { MessageGroupId: key, MessageDeduplicationId: Id }),
      };
    });
    const answer = await this.watch(
      this.clients.of(target).sendMessageBatch({ QueueUrl: this.url, Entries }),
    );
    for (const failure of answer?.Failed ?? [])
      this.note(JSON.stringify(failure), !failure.SenderFault);
    if (answer?.Successful?.length !== Entries.length) return undefined;
    return answer.Successful.map(({ Id, MessageId }) => this.messageOf(Id!, MessageId!))
      .sort((one, other) => one.offset - other.offset)
      .slice(repeated.length);
  }

  async receive(target: Target, max: number): Promise<{ status: number; messages: Leased[] }> {
    const askedAt = this.tick();
    const answer = await this.watch(
      this.clients.of(target).receiveMessage({
        QueueUrl: this.url,
        MaxNumberOfMessages: max,
        WaitTimeSeconds: 1,
        MessageSystemAttributeNames: ['ApproximateReceiveCount'],
      }),
    );
    const cameAt = this.tick();
    const messages = (answer?.Messages ?? []).map((each) => ({
      ...this.messageOf(each.Body!, each.MessageId!),
      receipt: each.ReceiptHandle!,
      deliveryCount: Number(each.Attributes!.ApproximateReceiveCount),
      askedAt,
      cameAt,
    }));
    this.received.push(...messages);
    return { status: answer ? 200 : 503, messages };
  }

  async settle(
    target: Target,
    verb: 'ack' | 'nack',
    messages: readonly Leased[],
  ): Promise<number[]> {
    const [sqs, sentAt] = [this.clients.of(target), this.tick()];
    const Entries = messages.map(({ receipt }, index) => ({
      Id: `${index}`,
      ReceiptHandle: receipt,
      ...(verb === 'nack' && { VisibilityTimeout: 0 }),
    }));
    // The checker may run before the response, when the key's next message has come already.
    const first = this.deletes.length;
    const sent = messages.map((message) => ({ ...(message as Delivery), sentAt }));
    if (verb === 'ack') this.deletes.push(...sent);
    const request = { QueueUrl: this.url, Entries };
    const answer = await this.watch(
      verb === 'ack' ? sqs.deleteMessageBatch(request) : sqs.changeMessageVisibilityBatch(request),
    );
    const cameAt = this.tick();
    return sent.map((message, index) => {
      const status = answer
        ? this.statusOf(answer.Failed?.find(({ Id }) => Id === `${index}`))
        : 503;
      const okAt = status === 200 ? cameAt : undefined;
      if (verb === 'ack') this.deletes[first + index] = { ...message, okAt };
      if (verb === 'ack' && status === 200) this.finished += 1;
      return status;
    });
  }

  async backlog(target: Target): Promise<number | undefined> {
    const AttributeNames = (['', 'NotVisible', 'Delayed'] as const).map(
      (kind) => `ApproximateNumberOfMessages${kind}` as const,
    );
    const answer = await this.watch(
      this.clients.of(target).getQueueAttributes({ QueueUrl: this.url, AttributeNames }),
    );
    return (
      answer && AttributeNames.reduce((sum, name) => sum + Number(answer.Attributes![name]), 0)
    );
  }

  /** Starts a task that moves the messages to another queue, unless one runs. */
  async moveTo(target: Target, { arn: DestinationArn }: WatchedSqsQueue): Promise<void> {
    const [sqs, SourceArn] = [this.clients.of(target), this.arn];
    const tasks = await this.watch(sqs.listMessageMoveTasks({ SourceArn }));
    if (tasks === undefined || tasks.Results?.[0]?.Status === 'RUNNING') return;
    await this.watch(sqs.startMessageMoveTask({ SourceArn, DestinationArn }));
  }

  faults(published: readonly Message[]): string[] {
    const { name, ordered, received, unexpected } = this;
    const acks = this.deletes.map((each) =>
      this.mayBeOutdated(each) ? { ...each, okAt: undefined } : each,
    );
    const twice = received.filter(({ partition }) => ordered && partition > 0);
    return [
      ...unexpected,
      ...twice.map((each) => `not deduplicated: ${nameOf(each)}`),
      ...checkQueue(published, { ordered, received, acks }),
    ].map((fault) => `${name}: ${fault}`);
  }

  toString(): string {
    return `${this.name}: ${this.received.length} deliveries, ${this.finished} deleted`;
  }

  /**
   * SQS promises a delete only for a message's latest handle, and returns 200 for older ones too.
   * A later handle went to a receive that began before that 200, or whose response was lost.
   */
  private mayBeOutdated(ack: Ack & Delivery): boolean {
    const next = this.received.find(
      ({ cameAt, messageId, partition }) =>
        cameAt > ack.cameAt && messageId === ack.messageId && partition === ack.partition,
    );
    if (next === undefined || ack.okAt === undefined) return false;
    return next.askedAt < ack.okAt || next.deliveryCount > ack.deliveryCount + 1;
  }

  /** SQS shows no place in a log. `offset` is the sender's order, and `partition` numbers a body's MessageIds. */
  private messageOf(body: string, id: string): Message {
    const ids = [...new Set(this.copies.get(body)).add(id)];
    this.copies.set(body, ids);
    const [key, sequence] = body.split('_');
    return { messageId: body, key: key!, partition: ids.indexOf(id), offset: Number(sequence) };
  }

  private statusOf(failure: BatchResultErrorEntry | undefined): number {
    if (failure === undefined) return 200;
    // The lease has ended. The checker reports the message as lost unless it comes again.
    if (failure.SenderFault) return 409;
    this.note(JSON.stringify(failure), true);
    return 503;
  }

  private async watch<Answer>(request: Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await request;
    } catch (error) {
      const isExcused =
        error instanceof SQSServiceException
          ? error.$metadata.httpStatusCode === 503
          : /^E(?:CONN|PIPE)/.test(String((error as NodeJS.ErrnoException).code));
      this.note(String(error), isExcused);
      return undefined;
    }
  }

  private note(error: string, isExcused: boolean): void {
    if (isExcused) this.errors.push(`${this.name}: ${error}`);
    else this.unexpected.add(`unexpected: ${error}`);
  }

  private tick(): number {
    return (this.time += 1);
  }
}
