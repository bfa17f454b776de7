import type { Code } from '../../../components';
import { curl } from '../../../lib/curl';
import type { Scope } from './subscription-table';

/** The request that creates a first queue or webhook. */
export function exampleCode({ topic = 'orders', tenant, kind = 'webhook' }: Scope): Code {
  const webhook = kind === 'webhook' ? { url: 'https://example.com/hook' } : undefined;
  const body = { topic, tenant, kind, webhook };
  return {
    curl: curl('POST', '/v1/subscriptions', body),
    Node: `await millrace.subscriptions.create(${JSON.stringify(body, null, 2)});`,
  };
}
