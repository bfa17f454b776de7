/** Shared parts of the tests for sending: an event, a target, and a sender that may reach it. */
import { jest } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { AddressGuard } from '#lib/net/address-guard.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { EventData } from '#model/events/event-data.js';
import type { OutgoingEvent } from '#modules/webhooks/domain/payload.js';
import { parseSecret } from '#modules/webhooks/domain/signature.js';
import { nameCheckMs } from '#modules/webhooks/sending/send-limits.js';
import { WebhookSender } from '#modules/webhooks/sending/webhook-sender.js';
import {
  prepareTarget,
  type WebhookTarget,
  type WebhookTargetSettings,
} from '#modules/webhooks/sending/webhook-target.js';
import { misbehave, Receiver } from '../../../support/receiver.js';

export const newSecret = (): string => `whsec_${randomBytes(32).toString('base64')}`;

export const secret = newSecret();
const key = parseSecret(secret);

const recordedAtMs = Date.parse('2026-11-28T10:00:00Z');

export const event: CloudEvent = {
  specversion: '1.0',
  id: 'e-1',
  source: '/orders',
  type: 'order.placed',
  datacontenttype: 'application/json',
  extensions: { region: 'eu' },
  data: EventData.received(Buffer.from('{"n":9007199254740993, "x":1.0}'), 'application/json'),
};

/** An event as the engine hands it over. */
export const outgoing = (sent = event): OutgoingEvent => ({
  event: sent,
  messageId: 'msg_1',
  timestamp: recordedAtMs,
});

/** A target whose default timeout no slow machine reaches. */
export const targetAt = (
  url: string,
  settings: Partial<WebhookTargetSettings> = {},
): WebhookTarget =>
  prepareTarget({
    subscriptionUid: 'uid',
    url,
    payload: 'standard',
    traceHeaders: true,
    headers: {},
    secrets: [key],
    timeoutSeconds: 50,
    ...settings,
  });

/** @returns a function that checks the names of the pools that open from now on, without the wait */
export function nameChecks(): () => Promise<void> {
  const { mock } = jest.spyOn(globalThis, 'setInterval');
  return async () => {
    const checks = mock.calls.filter(([, ms]) => ms === nameCheckMs);
    expect(checks).not.toHaveLength(0);
    for (const [check] of checks) check();
    await nextTurn();
  };
}

/** A receiver and a sender that may reach it. */
export class SendingHarness {
  private constructor(
    readonly receiver: Receiver,
    readonly sender: WebhookSender,
  ) {}

  static async start(): Promise<SendingHarness> {
    const receiver = await Receiver.listen();
    return new SendingHarness(receiver, new WebhookSender(new AddressGuard(['127.0.0.0/8'])));
  }

  /** One attempt with the event above. */
  send(settings: Partial<WebhookTargetSettings> = {}, signal?: AbortSignal) {
    const target = targetAt(`${this.receiver.url}/hook`, settings);
    return this.sender.send({ target, event: outgoing() }, signal);
  }

  /** Makes each later attempt use its own connection, because the receiver has sent a 100. */
  async haveSingleConnections(): Promise<void> {
    this.receiver.respond(() => misbehave.say('HTTP/1.1 100 Go on\r\n\r\nHTTP/1.1 204 Ok\r\n\r\n'));
    await this.send();
  }

  async stop(): Promise<void> {
    await this.sender.close();
    await this.receiver.close();
  }
}
