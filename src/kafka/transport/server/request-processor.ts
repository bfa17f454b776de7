import { Logger } from '@nestjs/common';
import type { MessageHandler } from '@nestjs/microservices';

import { within } from '#common/async/wait.js';
import type { RequestContract } from '#kafka/contracts/contract.js';
import {
  ContractViolated,
  DeadlinePassed,
  MessageNotAuthentic,
  ReplyInvalid,
} from '../transport.errors.js';
import { assertFits, parseValue } from '../wire/contract-schemas.js';
import { headerNames } from '../wire/headers.js';
import { signedRequestParts, type MessageSigner } from '../wire/message-signer.js';
import { toErrorOnWire } from '../wire/wire-error.js';
import type { ConsumedRecord } from './consumed-record.js';
import { invokeHandler } from './invoke-handler.js';
import { MessageContext } from './message-context.js';
import { replyAddressOf, type ReplyContent, type ReplySender } from './reply-sender.js';
import { JsonReply, NO_REPLY } from './special-replies.js';

/** For requests without a deadline, counted from the record's timestamp. */
export const DEFAULT_TIMEOUT_MS = 30_000;
/** A handler gets no more time than this, however late the deadline. */
const MAX_TIMEOUT_MS = 300_000;

/**
 * The time after which nobody waits for a reply, in Unix milliseconds.
 * @param header text of the deadline header
 * @param sentAtMs the record's timestamp
 * @throws ContractViolated if the header is no time
 */
export function deadlineOf(header: string | undefined, sentAtMs: number): number {
  if (header === undefined) return sentAtMs + DEFAULT_TIMEOUT_MS;
  const deadline = Number(header);
  if (header.trim() === '' || !Number.isSafeInteger(deadline) || deadline < 0) {
    throw new ContractViolated('The deadline header is not a time in Unix milliseconds.', {
      deadline: header,
    });
  }
  return deadline;
}

/** Remaining milliseconds; 0 or less: too late. */
export const remainingMs = (deadline: number, nowMs: number): number =>
  Math.min(deadline - nowMs, MAX_TIMEOUT_MS);

/** A request's contract and its handler. */
export interface RequestRoute {
  readonly contract: RequestContract<unknown, unknown>;
  readonly handler: MessageHandler;
}

/**
 * Executes requests and replies. A request gets one attempt, because its sender has a deadline.
 * Late requests are rejected, and internal ones without the installation's signature.
 */
export class RequestProcessor {
  private readonly logger = new Logger(RequestProcessor.name);

  constructor(
    private readonly replies: ReplySender,
    private readonly signer: MessageSigner,
  ) {}

  /** Executes a request and sends the result or the error. Never rejects. */
  async process(route: RequestRoute, record: ConsumedRecord): Promise<void> {
    const address = replyAddressOf(record.headers);
    const outcome = await this.outcomeOf(route, record);
    if ('error' in outcome) this.report(route.contract.name, outcome.error);
    if (address === undefined || ('result' in outcome && outcome.result === NO_REPLY)) return;
    // A "too late" error may be late as well. Other replies are useless after the deadline.
    const deadline = Math.max(replyUntil(record), Date.now() + 1_000);
    await this.replies.reply(
      { ...address, joinsParts: route.contract.broadcast },
      outcome,
      deadline,
    );
  }

  private async outcomeOf(route: RequestRoute, record: ConsumedRecord): Promise<ReplyContent> {
    try {
      return { result: await this.execute(route, record) };
    } catch (error) {
      return { error };
    }
  }

  private async execute(
    { contract, handler }: RequestRoute,
    record: ConsumedRecord,
  ): Promise<unknown> {
    const { headers } = record;
    const deadline = deadlineOf(headers[headerNames.deadline], record.timestamp);
    const late = () =>
      new DeadlinePassed(`${contract.name} arrived or ended after its deadline.`, { deadline });
    const leftMs = remainingMs(deadline, Date.now());
    if (leftMs <= 0) throw late();
    this.assertAuthentic(contract, record);
    const payload = parseValue(contract.name, record.value);
    assertFits(contract.name, contract.schema, payload);
    const context = new MessageContext({
      contract: contract.name,
      headers,
      attempt: 1,
      deadline,
      authorization: headers[headerNames.authorization],
    });
    const reply = await within(leftMs, invokeHandler(handler, payload, context), late);
    assertReply(contract, reply);
    return reply;
  }

  private assertAuthentic(
    contract: RequestContract<unknown, unknown>,
    { headers, value }: ConsumedRecord,
  ): void {
    if (contract.access === 'public') return;
    const parts = signedRequestParts(contract.name, headers, value?.toString('utf8') ?? null);
    if (!this.signer.isValid(parts, headers[headerNames.signature])) {
      throw new MessageNotAuthentic(`Only Millrace's modules can send ${contract.name}.`);
    }
  }

  private report(contract: string, error: unknown): void {
    if (toErrorOnWire(error).kind === 'internal') this.logger.error(`${contract} failed`, error);
    else this.logger.debug(`${contract}: ${String(error)}`);
  }
}

function assertReply(contract: RequestContract<unknown, unknown>, reply: unknown): void {
  if (reply === NO_REPLY) return;
  const value: unknown = reply instanceof JsonReply ? JSON.parse(reply.text) : reply;
  try {
    assertFits(contract.name, contract.replySchema, value ?? null);
  } catch (cause) {
    if (!(cause instanceof ContractViolated)) throw cause;
    throw new ReplyInvalid(`The reply to ${contract.name} is invalid.`, cause.details, { cause });
  }
}

/** A request's deadline in Unix milliseconds; the default one if its header is invalid. */
export function replyUntil(record: ConsumedRecord): number {
  const deadline = Number(record.headers[headerNames.deadline]);
  return Number.isSafeInteger(deadline) ? deadline : record.timestamp + DEFAULT_TIMEOUT_MS;
}
