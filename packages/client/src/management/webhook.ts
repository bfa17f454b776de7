import type { Connection } from '../http/connection.js';
import {
  Handle,
  type CallOptions,
  type Operation,
  type Ref,
  type Schemas,
} from '../http/handle.js';
import { SUBSCRIPTION } from '../http/paths.js';

type Secrets = Schemas['SecretsView'];

const SECRET = `${SUBSCRIPTION}/secret`;

const newest = ({ secrets }: Secrets): string => secrets[0]!.secret;

/** One event on its way to one webhook. */
export type Delivery = Schemas['DeliveryView'];

/** The deliveries and the secrets of one webhook. See `Millrace.webhook`. */
export class Webhook extends Handle<Delivery> {
  constructor(connection: Connection, id: string) {
    super(connection, id, `${SUBSCRIPTION}/deliveries`);
  }

  /** Sends an event again with the same message id, also after a success. */
  async resend(ref: Ref, options?: CallOptions): Promise<Operation> {
    const { topic, partition, offset } = await this.find(ref, options);
    const body = { events: [{ topic, partition, offset }] };
    return this.call('POST', `${SUBSCRIPTION}/resend`, options, { body });
  }

  /** Returns the newest signing secret: `whsec_…`. */
  async secret(options?: CallOptions): Promise<string> {
    return newest(await this.call('GET', SECRET, options));
  }

  /** Returns a new signing secret. The former ones sign beside it, by default for a day. */
  async rotateSecret({
    signal,
    ...body
  }: CallOptions & Schemas['RotateSecretBody'] = {}): Promise<string> {
    return newest(await this.call('POST', `${SECRET}/rotate`, { signal }, { body }));
  }
}
