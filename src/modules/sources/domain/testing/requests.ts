/** Requests and receptions for the specs of providers. */
import type { PlainEvent } from '#model/events/cloud-event.js';
import { settingsFault } from '../check-settings.js';
import type { SourceSettings } from '../providers.js';
import { receiverOf } from '../receiver.js';
import type { InboundRequest, Reception } from '../reception.js';

export const NOW_SECONDS = 1_800_000_000;
export const NOW_MS = NOW_SECONDS * 1_000;

/** A POST, by default of JSON. */
export const post = (body: string | Buffer, headers: object = {}): InboundRequest => ({
  method: 'POST',
  query: '',
  headers: { 'content-type': 'application/json', ...headers },
  body: Buffer.from(body),
});

/** What the source `shop` makes of a request. Throws if the settings are not valid. */
export function receive(
  settings: SourceSettings,
  request: InboundRequest,
  nowMs = NOW_MS,
): Reception {
  const fault = settingsFault(settings);
  if (fault !== undefined) throw new Error(fault);
  return receiverOf('shop', settings)(request, nowMs);
}

/** The reason of a refusal, or else the outcome. */
export const summaryOf = (reception: Reception): string =>
  reception.outcome === 'refused' ? reception.reason : reception.outcome;

/** The event; throws if there is none. */
export function eventIn(reception: Reception): PlainEvent {
  if (reception.outcome !== 'event') throw new Error(`No event: ${JSON.stringify(reception)}`);
  return reception.event;
}
