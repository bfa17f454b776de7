import type { Attributes } from '#lib/tracing/tracer.js';

/** The attributes of a request's span on either side, by OpenTelemetry's messaging conventions. */
export const spanAttributes = (operation: 'send' | 'process', contract: string): Attributes => ({
  'messaging.system': 'kafka',
  'messaging.operation.name': operation,
  'messaging.operation.type': operation,
  'millrace.contract': contract,
});
