import { LogRecordTooLarge } from '#kafka/client/log.errors.js';
import type { RequestContract } from '#kafka/contracts/contract.js';
import { Patience, SLOW_WITHIN_MS } from '#lib/async/patience.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { newUid } from '#lib/entities/ids.js';
import { errorCode } from '#lib/errors/error-code.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import type { HealthState } from '#lib/health/health-registry.js';
import { parseKeepingDigits } from '#lib/json/long-numbers.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { ModuleName } from '#model/module-names.js';
import { purposeOf, type InternalTopics } from '../connection/internal-topics.js';
import type { TopicLog } from '../follow/partition-follower.js';
import { TopicListener } from '../follow/topic-listener.js';
import type { RequestOutcome } from '../metrics/transport-metrics.js';
import type { TransportCore } from '../transport-core.js';
import { RemoteError, RequestTimedOut, TransportUnavailable } from '../transport.errors.js';
import { joinValue } from '../wire/attachment.js';
import { assertFits } from '../wire/contract-schemas.js';
import { headerNames, recordHeaders, textHeaders } from '../wire/headers.js';
import { signedRequestParts } from '../wire/message-signer.js';
import { spanAttributes } from '../wire/span-attributes.js';
import { parseErrorOnWire } from '../wire/wire-error.js';

const LATE_REPLY_MS = 60_000;

interface Expected {
  readonly resolve: (reply: unknown) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
  readonly parts: Buffer[];
  readonly keepsDigits?: boolean;
}

/** Receives replies and passes each to the request that it belongs to. */
class ReplyInbox {
  private readonly expected = new Map<string, Expected>();
  readonly listener: TopicListener;

  constructor(topic: string, log: TopicLog, topics: InternalTopics) {
    this.listener = new TopicListener({ log, topics }, topic, 'replies', (record) =>
      this.take(record),
    );
  }

  /** The reply with this correlation id. Rejects with `timedOut()` at the deadline (Unix ms). */
  expect(
    correlationId: string,
    deadline: number,
    timedOut: () => Error,
    keepsDigits?: boolean,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(timedOut()), deadline - Date.now()).unref();
      this.expected.set(correlationId, { resolve, reject, timer, parts: [], keepsDigits });
    });
  }

  forget(correlationId: string): void {
    clearTimeout(this.expected.get(correlationId)?.timer);
    this.expected.delete(correlationId);
  }

  /**
   * Waits longer for the reply to a request that has failed. It keeps the parts that have arrived.
   * Any reply, even an error, shows that the module is only slow, and ends its outage.
   */
  expectLate(correlationId: string, patience: Patience, onReply?: (reply: unknown) => void): void {
    const parts = this.expected.get(correlationId)?.parts ?? [];
    const forget = (): void => this.forget(correlationId);
    forget();
    const noteReply = (): void => {
      forget();
      patience.noteResponse();
    };
    const resolve = (reply: unknown): void => {
      noteReply();
      onReply?.(reply);
    };
    const timer = setTimeout(forget, LATE_REPLY_MS).unref();
    this.expected.set(correlationId, { resolve, reject: noteReply, timer, parts });
  }

  private take({ value, headers }: LogRecord): void {
    const text = textHeaders(headers);
    const waiting = this.expected.get(text[headerNames.correlationId] ?? '');
    if (waiting === undefined) return;
    const error = text[headerNames.error];
    if (error !== undefined) return waiting.reject(new RemoteError(parseErrorOnWire(error)));
    if (value === null) return waiting.resolve(undefined);
    const [index = 0, count = 1] = text[headerNames.part]?.split('/').map(Number) ?? [];
    // After a failure, the sender repeats all parts.
    if (index === waiting.parts.length) waiting.parts.push(value);
    if (waiting.parts.length < count) return;
    const whole = count === 1 ? value : Buffer.concat(waiting.parts);
    waiting.resolve(
      (waiting.keepsDigits ? parseKeepingDigits : JSON.parse)(whole.toString('utf8')),
    );
  }
}

/** Options of a request. */
export interface RequestOptions {
  /** Default: the contract's timeout. The other side rejects a request after its deadline. */
  readonly timeoutMs?: number;
  /** `Bearer mr_…` of the caller in whose name a public command is sent. */
  readonly authorization?: string;
  /** Instead of `authorization`: the uid of a key whose holder this module has verified. */
  readonly onBehalfOf?: string;
  /** For a contract with `carriesEvents`: bytes that the handler gets joined and unchanged. */
  readonly attachment?: readonly Buffer[];
  /** Gets a reply that arrives within a minute after the request has failed. It must not throw. */
  readonly onLateReply?: ((reply: unknown) => void) | undefined;
}

/** The default timeout for a module that has left a request unanswered, until it replies again. */
const OUTAGE_TIMEOUT_MS = 5_000;

/**
 * Sends requests to other modules over Kafka and waits for their replies. Every instance reads the
 * module's whole reply topic, without a group: so the first reply needs no assigned partition, and
 * no reply is lost.
 */
export class RequestClient {
  private readonly replies: ReplyInbox;
  private readonly replyTopic: string;
  private readonly patienceByModule = new Map<string, Patience>();

  constructor(
    private readonly module: ModuleName,
    private readonly core: TransportCore,
    log: TopicLog,
  ) {
    this.replyTopic = core.names.replies(module);
    this.replies = new ReplyInbox(this.replyTopic, log, core.topics);
  }

  /** The module's transport calls this and `stop`. */
  start(): void {
    this.replies.listener.start();
  }

  stop(): Promise<void> {
    return this.replies.listener.stop();
  }

  health(): HealthState {
    return this.replies.listener.health();
  }

  /**
   * Sends a request and waits for its reply.
   * @throws RemoteError the other side's error: same code, kind, message and details
   * @throws RequestTimedOut no reply in time; the request may have been executed
   * @throws TransportUnavailable Kafka did not accept the request
   * @throws LogRecordTooLarge the attachment exceeds Kafka's limit
   * @throws ContractViolated the request does not fit its contract
   */
  async request<Request, Reply>(
    contract: RequestContract<Request, Reply>,
    payload: Request,
    options: RequestOptions = {},
  ): Promise<Reply> {
    const patience = this.patienceWith(contract.owner);
    const fixedMs = options.timeoutMs ?? contract.timeoutMs;
    const timeoutMs = fixedMs ?? patience.waitMs;
    assertFits(contract.name, contract.schema, payload);
    const begun = performance.now();
    const ended = (outcome: RequestOutcome): void => {
      const seconds = (performance.now() - begun) / 1_000;
      this.core.metrics.timeRequest(this.module, contract.name, outcome, seconds);
    };
    const correlationId = newUid();
    const span = this.core.calls?.startRequest(
      `send ${contract.name}`,
      spanAttributes('send', contract.name),
    );
    const deadline = Date.now() + timeoutMs;
    const timedOut = () => new RequestTimedOut(contract.name, timeoutMs);
    const reply = this.replies.expect(correlationId, deadline, timedOut, contract.keepsDigits);
    const afterFailedSend = (error: unknown): Promise<unknown> => {
      // Kafka may still store a request that it was slow to acknowledge. The caller waits until the
      // deadline then, so that the module cannot begin the request after the caller's error.
      if (fixedMs === undefined && performance.now() - begun >= OUTAGE_TIMEOUT_MS) return reply;
      throw error;
    };
    try {
      // Whichever is first: the reply can arrive before Kafka acknowledges the request.
      const answer = await Promise.race([
        reply,
        this.send(
          contract,
          joinValue(JSON.stringify(payload), options.attachment),
          correlationId,
          deadline,
          options,
          span?.traceparent,
        ).then(() => reply, afterFailedSend),
      ]);
      this.replies.forget(correlationId);
      patience.noteResponse();
      ended('answered');
      span?.end();
      return answer as Reply;
    } catch (thrown) {
      const hasReplied = thrown instanceof RemoteError;
      // A fixed timeout can be short, or cover long work, so missing it proves no outage.
      const isSilent = thrown instanceof RequestTimedOut && fixedMs === undefined;
      if (hasReplied) patience.noteResponse();
      if (isSilent) patience.noteSilence();
      if (isSilent || (options.onLateReply && !hasReplied))
        this.replies.expectLate(correlationId, patience, options.onLateReply);
      else this.replies.forget(correlationId);
      // The other side's "too late" and our own timeout mean the same.
      const error = isTooLate(thrown) ? timedOut() : thrown;
      ended(outcomeOf(error));
      span?.end(errorCode(error) ?? '_OTHER');
      throw error;
    }
  }

  private patienceWith(module: string): Patience {
    return this.patienceByModule.getOrInsertComputed(module, () => new Patience(OUTAGE_TIMEOUT_MS));
  }

  private async send(
    contract: RequestContract<unknown, unknown>,
    value: Buffer,
    correlationId: string,
    deadline: number,
    { authorization, onBehalfOf }: RequestOptions,
    traceparent: string | undefined,
  ): Promise<void> {
    const headers: Record<string, string> = {
      [headerNames.correlationId]: correlationId,
      [headerNames.replyTopic]: this.replyTopic,
      [headerNames.deadline]: String(deadline),
    };
    if (authorization !== undefined) headers[headerNames.authorization] = authorization;
    if (onBehalfOf !== undefined) headers[headerNames.onBehalfOf] = onBehalfOf;
    if (traceparent !== undefined) headers[headerNames.traceparent] = traceparent;
    await this.replies.listener.listening();
    await writeRequest(this.core, contract, value, headers);
  }
}

/** Some brokers limit a batch to 100,000 bytes. */
const ITEM_BYTES_PER_REQUEST = 90_000;

/**
 * Sends the list in `field` in as many requests as it needs. They have no reply address, so any process
 * can send them. Resolves when Kafka has all.
 * @throws TransportUnavailable, ContractViolated
 */
export async function sendItems<
  Field extends string,
  Request extends Record<Field, readonly unknown[]>,
>(
  core: TransportCore,
  contract: RequestContract<Request, unknown>,
  all: Request,
  field: Field,
): Promise<void> {
  const { length } = all[field];
  if (length === 0) return;
  const parts = Math.ceil(Buffer.byteLength(JSON.stringify(all)) / ITEM_BYTES_PER_REQUEST);
  if (parts === 1 || length === 1) return sendWithoutReply(core, contract, all);
  for (const items of chunksOf(all[field], Math.ceil(length / parts)))
    await sendItems(core, contract, { ...all, [field]: items }, field);
}

async function sendWithoutReply<Request>(
  core: TransportCore,
  contract: RequestContract<Request, unknown>,
  payload: Request,
): Promise<void> {
  assertFits(contract.name, contract.schema, payload);
  const deadline = Date.now() + (contract.timeoutMs ?? SLOW_WITHIN_MS);
  const value = Buffer.from(JSON.stringify(payload));
  await writeRequest(core, contract, value, { [headerNames.deadline]: String(deadline) });
}

/** Signs a request and writes it to its topic. @throws TransportUnavailable, LogRecordTooLarge */
async function writeRequest(
  { names, signer, topics, sender }: TransportCore,
  contract: RequestContract<unknown, unknown>,
  value: Buffer,
  headers: Readonly<Record<string, string>>,
): Promise<void> {
  const signature = signer.sign(signedRequestParts(contract.name, headers, value));
  const topic = names.of(contract);
  try {
    await topics.ensure(new Map([[topic, purposeOf(contract)]]));
    const record = {
      key: null,
      value,
      headers: recordHeaders({
        ...headers,
        [headerNames.contract]: contract.name,
        [headerNames.signature]: signature,
      }),
      partitionBy: Buffer.from(signature),
    };
    await sender.send([{ topic, records: [record] }]);
  } catch (cause) {
    if (cause instanceof LogRecordTooLarge && contract.carriesEvents) throw cause;
    topics.forget([topic]);
    const reason = cause instanceof MillraceError ? ` ${cause.publicMessage}` : '';
    throw new TransportUnavailable(
      `Kafka did not accept ${contract.name}.${reason}`,
      {},
      { cause },
    );
  }
}

function outcomeOf(error: unknown): RequestOutcome {
  if (error instanceof RequestTimedOut) return 'timed-out';
  if (error instanceof RemoteError && error.code === 'TRANSPORT.OVERLOADED') return 'overloaded';
  return error instanceof TransportUnavailable ? 'not-sent' : 'refused';
}

const isTooLate = (error: unknown): boolean =>
  error instanceof RemoteError && error.code === 'TRANSPORT.DEADLINE_PASSED';
