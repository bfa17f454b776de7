/**
 * Lets Nest's own `ClientKafka.emit` name the job in whose handler it is called
 * (docs/design/node-client.md#causes).
 */
import { currentCause, withChain, type Cause } from '@millrace/client';
import { ClientKafka, type Serializer } from '@nestjs/microservices';

type Method = (this: Client, ...given: unknown[]) => unknown;
type Client = Record<string, Method | undefined> & { readonly serializer: Serializer };

/** Each way to emit, and the method with which Nest sends for it. */
const DISPATCHERS = { emit: 'dispatchEvent', emitBatch: 'dispatchBatchEvent' };

let isLinking = false;

/** A record as Nest's serializer returns it, with the headers of its cause. */
function withHeaders(record: { headers?: Record<string, unknown> }, data: unknown, cause: Cause) {
  const given = data as { tenant?: unknown; value?: { tenant?: unknown } } | null;
  const tenant = record.headers?.['ce_tenant'] ?? given?.tenant ?? given?.value?.tenant;
  const { extensions = {} } = withChain({ cause, tenant: tenant ? String(tenant) : undefined });
  // These come last, because a handler may pass on the headers of the record that it has got.
  const links = Object.entries(extensions).map(([name, value]) => [`millrace-${name}`, value]);
  return { ...record, headers: { ...record.headers, ...Object.fromEntries(links) } };
}

/**
 * Nest serializes after it has connected, when the handler may have ended. So each call gets a view
 * of its client, whose serializer remembers the cause.
 */
function viewOf(client: Client, cause: Cause): Client {
  const serialize: Serializer['serialize'] = async (data, options) => {
    const record: unknown = await client.serializer.serialize(data, options);
    return typeof record === 'object' && record ? withHeaders(record, data, cause) : record;
  };
  return Object.create(client, {
    serializer: { value: { serialize } },
    connect: { value: () => client['connect']!() },
  });
}

/** Wraps `emit` and `emitBatch` of all clients in this process. Repeating it changes nothing. */
export function linkEmits(): void {
  if (isLinking) return;
  isLinking = true;
  const prototype = ClientKafka.prototype as unknown as Client;
  for (const [name, dispatcher] of Object.entries(DISPATCHERS)) {
    const emit = prototype[name]!;
    prototype[name] = function (...given) {
      const cause = currentCause();
      // A subclass that sends by itself may have private fields, which a view lacks.
      const isNests = this[dispatcher] === prototype[dispatcher];
      return emit.apply(cause && isNests ? viewOf(this, cause) : this, given);
    };
  }
}
