import { Inject, Injectable, Logger } from '@nestjs/common';
import type { Readable } from 'node:stream';

import { IngestClient, isFinal, isRateLimited } from '#kits/publishing/ingest-client.js';
import { within } from '#lib/async/wait.js';
import { newUid } from '#lib/entities/ids.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { MillraceError } from '#lib/errors/millrace-error.js';
import { problemOf } from '#lib/http/problem.js';
import { readBody, type BodyFault } from '#lib/http/read-body.js';
import {
  MethodNotAllowed,
  RequestTimedOutArriving,
  RequestTooLarge,
  UnsupportedContentEncoding,
} from '#lib/http/request-errors.js';
import { GrowingHold, type Quota } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { PlainEvent } from '#model/events/cloud-event.js';
import { REPEAT_WINDOW_SECONDS } from '../domain/receiver.js';
import type { InboundRequest, ProviderResponse, Reception, Verified } from '../domain/reception.js';
import type { Reason } from '../domain/source-activity.js';
import { BudgetUsedUp, NotStored, NotVerified } from '../domain/source.errors.js';
import { OpenSources, type OpenSource } from '../receiving/open-sources.js';
import { SourceMetrics, type Outcome } from '../receiving/source-metrics.js';
import { RecordActivity } from './record-activity.js';

/** Slack waits for 3 s, and the network needs a part of them. */
const STORED_WITHIN_MS = 2_500;
/** Such a body costs about as much as its connection does, so it is always read. */
const SMALL_BODY_BYTES = 65_536;
/** The memory of a waiting request, beside its body. */
const REQUEST_BYTES = 4_096;
const MAX_TEXT_LENGTH = 500;
/** Some senders name a charset in `Content-Encoding`. That does no harm. */
const COMPRESSED = /gzip|deflate|compress|br|zstd/i;
const NO_BODY = Buffer.alloc(0);

/** A request whose body has not been read. */
export interface UnreadRequest extends Omit<InboundRequest, 'body'> {
  readonly stream: Readable;
}

type Answer = readonly [Outcome, (source: OpenSource) => MillraceError];

const UNVERIFIED: Answer = [
  'unverified',
  ({ showsToken }) => new NotVerified(showsToken ? 'Basic' : 'Bearer'),
];

/** How each refusal is counted, and the little that its sender learns. */
const ANSWERS: Readonly<Record<Reason, Answer>> = {
  'method-not-allowed': ['unverified', () => new MethodNotAllowed(['POST', 'HEAD'])],
  compressed: ['unverified', () => new UnsupportedContentEncoding('Send the body uncompressed.')],
  'signature-missing': UNVERIFIED,
  'signature-malformed': UNVERIFIED,
  'signature-mismatch': UNVERIFIED,
  'time-out-of-range': UNVERIFIED,
  'secret-missing': UNVERIFIED,
  incomplete: ['limited', () => new RequestTimedOutArriving('The body did not arrive in time.')],
  flooded: ['limited', () => new BudgetUsedUp()],
  'too-large': ['too-large', () => new RequestTooLarge("The body exceeds this source's limit.")],
  'rate-limited': ['limited', () => new BudgetUsedUp()],
  rejected: ['failed', () => new NotStored()],
  unavailable: ['failed', () => new NotStored()],
};

const BODY_FAULTS: Readonly<Record<BodyFault, readonly [Reason, detail: string]>> = {
  'too-large': ['too-large', 'The body is larger than maxBodyBytes.'],
  'too-slow': ['incomplete', 'The body did not arrive within timeoutSeconds.'],
  aborted: ['incomplete', 'The connection closed before the end of the body.'],
  'not-admitted': ['flooded', 'Unverified requests have used up the budget for large bodies.'],
};

/** The declared size of a body. Undefined: it comes in chunks. */
const sizeOf = ({ headers }: UnreadRequest): number | undefined =>
  headers['transfer-encoding'] === undefined ? Number(headers['content-length'] ?? 0) : undefined;

/** Whether a request that is refused without its body could be valid with it. */
const dependsOnBody = ({ showsToken }: OpenSource, reason: Reason): boolean =>
  reason === 'signature-mismatch' && !showsToken;

const isVerified = (reception: Reception): boolean =>
  reception.outcome === 'handshake' ? reception.isVerified : reception.outcome === 'event';

/** Why `ingest` has not stored an event. */
function reasonOf(error: unknown): Reason {
  if (isRateLimited(error)) return 'rate-limited';
  return isFinal(error) ? 'rejected' : 'unavailable';
}

/** An error may quote a payload, and Postgres takes no NUL. */
const shortened = (text: string): string => text.slice(0, MAX_TEXT_LENGTH).replace(/\p{Cc}/gu, ' ');

/** Verifies a provider's request within its source's budget, and publishes its event (ADR 182). */
@Injectable()
export class ReceiveRequest {
  private readonly logger = new Logger('Sources');
  private readonly memory: Quota;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly sources: OpenSources,
    private readonly ingest: IngestClient,
    private readonly activity: RecordActivity,
    private readonly metrics: SourceMetrics,
    quotas: Quotas,
  ) {
    this.memory = quotas.of('source_bytes');
  }

  /**
   * Resolves only when the event is in the topic, or if there is none to store.
   * @throws one of `ANSWERS`, or RequestTooLarge; after NotStored, the event may still be stored
   */
  async execute(source: OpenSource, request: UnreadRequest): Promise<ProviderResponse> {
    this.admit(source, request);
    const { method, query, headers, stream } = request;
    const body = await this.read(source, stream);
    const reception = source.receiver({ method, query, headers, body }, this.clock.now().getTime());
    if (!isVerified(reception)) this.chargeForged(source, body.length);
    if (reception.outcome === 'refused')
      throw this.refuse(source, reception.reason, reception.detail);
    if (reception.outcome === 'event') {
      // Storing goes on after a late answer, because GitHub and Twilio do not try again.
      const storing = this.store(source, reception, body.length);
      await within(STORED_WITHIN_MS, storing, () => new NotStored());
    } else if (reception.isVerified) this.accept(source, 'handshake');
    else this.metrics.count(source.id, 'handshake');
    return reception.response;
  }

  /** Refuses what is not worth reading. */
  private admit(source: OpenSource, request: UnreadRequest): void {
    const { receiver, budget } = source;
    if (COMPRESSED.test(String(request.headers['content-encoding'] ?? '')))
      throw this.refuse(source, 'compressed', 'The body has a Content-Encoding.');
    const size = sizeOf(request);
    if (size !== undefined && size <= Math.min(SMALL_BODY_BYTES, budget.maxBodyBytes)) return;
    const head = receiver({ ...request, body: NO_BODY }, this.clock.now().getTime());
    if (head.outcome === 'refused' && !dependsOnBody(source, head.reason))
      throw this.refuse(source, head.reason, head.detail);
    if (size !== undefined && size > budget.maxBodyBytes) {
      const detail = `The body has ${size} bytes, and maxBodyBytes is ${budget.maxBodyBytes}. The topic's maxEventBytes must be larger than the body too.`;
      throw this.refuse(source, 'too-large', detail);
    }
  }

  /** Counts only the bytes that have arrived, so a stranger cannot reserve memory with a header. */
  private async read(source: OpenSource, stream: Readable): Promise<Buffer> {
    const { budget, unverified, forgedBytes } = source;
    const held = new GrowingHold(this.memory, unverified);
    const admits = (bytes: number): boolean => {
      if (bytes <= SMALL_BODY_BYTES) return true;
      if (held.amount === 0 && forgedBytes.isUsedUp(this.clock.monotonicMs())) return false;
      return held.growTo(bytes);
    };
    const withinMs = budget.timeoutSeconds * 1_000;
    const body = await readBody(stream, { maxBytes: budget.maxBodyBytes, withinMs, admits });
    held.release();
    if (typeof body !== 'string') return body;
    this.chargeForged(source, held.amount);
    throw this.refuse(source, ...BODY_FAULTS[body]);
  }

  private chargeForged({ forgedBytes }: OpenSource, bytes: number): void {
    if (bytes > SMALL_BODY_BYTES) forgedBytes.spend(bytes, this.clock.monotonicMs());
  }

  private async store(source: OpenSource, verified: Verified, bytes: number): Promise<void> {
    const { uid, topic, tenant, budget } = source;
    const { event, deduplicationKey = newUid() } = verified;
    // A later source with the same id may have another sender, whose ids start anew.
    const key = `${uid}:${deduplicationKey}`;
    if (!this.sources.admit(source)) {
      const detail = `The provider sends more than ${budget.maxRequestsPerSecond} requests a second.`;
      throw this.refuse(source, 'rate-limited', detail, event);
    }
    const release = this.memory.take(source.verified, bytes + REQUEST_BYTES);
    if (release === undefined)
      throw this.refuse(source, 'unavailable', 'Too many events wait to be stored.', event);
    try {
      const { duplicate } = await this.ingest.publish({
        topic,
        principal: { keyUid: uid, tenant, publishTopics: null },
        event,
        deduplication: { key, windowSeconds: REPEAT_WINDOW_SECONDS },
      });
      this.accept(source, duplicate ? 'duplicate' : 'stored', verified);
    } catch (error) {
      const { status, code, detail } = problemOf(error).body;
      if (status === 500) this.logger.error(`The source ${source.id} failed: ${messageOf(error)}`);
      const reason = reasonOf(error);
      const refusal = this.refuse(source, reason, `${code}: ${detail}`, event);
      throw status === 413 ? new RequestTooLarge("The event exceeds its topic's limit.") : refusal;
    } finally {
      release();
    }
  }

  private accept({ uid, id }: OpenSource, outcome: Outcome, verified?: Verified): void {
    this.metrics.count(id, outcome);
    this.activity.tallyOf(uid).accept(this.clock.now().getTime(), verified?.notFound);
  }

  /** Notes a refusal for the source's owner. @returns the error for the sender */
  private refuse(source: OpenSource, reason: Reason, detail: string, event?: PlainEvent): Error {
    const [outcome, errorOf] = ANSWERS[reason];
    this.metrics.count(source.id, outcome);
    this.activity.tallyOf(source.uid).refuse({
      at: this.clock.now(),
      reason,
      detail: shortened(detail),
      eventId: event === undefined ? null : shortened(event.id),
      eventType: event === undefined ? null : shortened(event.type),
    });
    return errorOf(source);
  }
}
