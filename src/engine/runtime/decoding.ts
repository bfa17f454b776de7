/**
 * Turns records into the form that a subscription gets: JSON, decoded with the schema registry, or
 * raw bytes.
 */
import { decodesFor } from '#kits/schema-registry/read-once.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import type { Clock } from '#lib/time/clock.js';
import type { ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { KeptRecord } from '../core/checkpoint.js';
import type { Delivery } from '../core/delivery.js';
import type { Decoder, DecodingListener } from './ports.js';
import type { ReadEvent } from './read-event.js';

/**
 * How long a reader holds back a slice for a schema. It then goes on with the schemas that it has.
 */
export const BRIEFLY_MS = 200;
/**
 * How long an attempt or a request waits for a schema. An answer that comes later is still cached.
 */
export const PATIENTLY_MS = 3_000;
/** A wait for the registry counts as over if no request has failed for this long. */
const WAITS_FOR_MS = 2 * PATIENTLY_MS;

/**
 * Loads the schemas of these records into the decoder's cache, so that decoding them needs no
 * waiting.
 * @throws RegistryUnavailable, also after `withinMs`
 */
async function resolve(
  decoder: Decoder,
  records: readonly ReadRecord[],
  withinMs: number,
): Promise<void> {
  if (decoder.resolveCached(records) < 0) return;
  const signal = AbortSignal.timeout(withinMs);
  try {
    await decoder.resolve(records, signal);
  } catch (error) {
    throw signal.aborted ? new RegistryUnavailable('does not answer in time.') : error;
  }
}

/** Awaits `work`. @returns false if it throws `RegistryUnavailable`; other errors are rethrown */
export async function succeeds(work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (error instanceof RegistryUnavailable) return false;
    throw error;
  }
}

/**
 * Loads the schemas of records into the decoder's cache, for readers that go on even without them.
 * @returns false if the registry fails or is too slow
 */
export const tryToResolve = (...args: Parameters<typeof resolve>): Promise<boolean> =>
  succeeds(resolve(...args));

/**
 * Returns an event decoded or raw, as the subscription currently wants it.
 * @throws RegistryUnavailable
 */
export async function asDelivered(
  decoder: Decoder,
  { raw }: Pick<SubscriptionState, 'raw'>,
  read: ReadEvent,
): Promise<ReadEvent> {
  if (!decodesFor(decoder, { topic: read.topic, raw })) return read.decodedBy(undefined);
  await resolve(decoder, [read.record], PATIENTLY_MS);
  return read.decodedBy(decoder);
}

/** The process's services for decoding. */
export interface DecodingServices {
  readonly clock: Clock;
  readonly decoder: Decoder;
  readonly decodingListener: DecodingListener;
}

/** Decodes for the deliveries of one subscription, and reports when they wait for the registry. */
export class SubscriptionDecoding {
  /**
   * The waiters for which the registry was unavailable. Only a success of one of them ends the
   * wait, because other records may decode with cached schemas during an outage.
   */
  private failed: WeakSet<object> | undefined;
  private failedAt = -Infinity;

  constructor(
    private readonly subscriber: { readonly state: SubscriptionState },
    private readonly services: DecodingServices,
  ) {}

  /**
   * The decoder, or undefined if the subscription gets raw records. That can change at any time.
   */
  get decoder(): Decoder | undefined {
    const { decoder } = this.services;
    return decodesFor(decoder, this.subscriber.state) ? decoder : undefined;
  }

  /**
   * Whether events of the subscription cannot be decoded because the schema registry is
   * unavailable. A queue then reports that as its reason for a stall, and its requests do not wait
   * for the lane to read on.
   */
  get isWaiting(): boolean {
    return this.failed !== undefined && this.now - this.failedAt < WAITS_FOR_MS;
  }

  /**
   * Whether a delivery's record is in memory, in the form that the subscription gets now: decoded
   * or raw. If not, the record must be loaded before the delivery is sent.
   */
  isLoaded({ record }: Pick<Delivery, 'record'>): boolean {
    return record !== undefined && (record.isDecoded === true) === (this.decoder !== undefined);
  }

  /**
   * Returns an event decoded or raw, as the subscription wants it. If the registry is unavailable,
   * this reports that to the subscription's health, and throws `RegistryUnavailable`.
   * @param waiter identifies the caller, such as a delivery. Pass the same object with each retry:
   *   its success shows that the outage is over.
   */
  async of(read: ReadEvent, waiter: object): Promise<ReadEvent> {
    const { decoder, decodingListener } = this.services;
    const { state } = this.subscriber;
    try {
      const event = await asDelivered(decoder, state, read);
      if (this.failed?.has(waiter)) this.goOn();
      return event;
    } catch (error) {
      if (error instanceof RegistryUnavailable) {
        (this.failed ??= new WeakSet()).add(waiter);
        this.failedAt = this.now;
        decodingListener.waits(state.uid);
      }
      throw error;
    }
  }

  /**
   * Reports that the subscription no longer waits for the schema registry, because the registry has
   * answered or is no longer needed.
   */
  goOn(): void {
    if (this.failed === undefined) return;
    this.failed = undefined;
    this.services.decodingListener.goesOn(this.subscriber.state.uid);
  }

  /**
   * Call this when a receiver or a worker gets a record. If the record could not be decoded, that
   * is reported to the subscription's health.
   */
  handedOut(record: KeptRecord | undefined): void {
    if (record?.isUndecodable)
      this.services.decodingListener.undecodable(this.subscriber.state.uid);
  }

  private get now(): number {
    return this.services.clock.monotonicMs();
  }
}
