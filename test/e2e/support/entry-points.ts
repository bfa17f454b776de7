import type { RequestContract } from '#kafka/contracts/contract.js';
import { allContracts } from '#kafka/contracts/index.js';
import { commands, routes, type Access, type Target } from '../../support/access-table.js';
import type { CallOptions, MillraceClient } from '../../support/client.js';
import type { ForeignProgram } from '../../support/foreign-program.js';

/** A route or command that any key can use on any target. */
export interface EntryPoint extends Access<unknown> {
  readonly name: string;
  /** Sends the request. @returns the error's code; undefined: success */
  readonly ask: (key: string | null, target: Target) => Promise<string | undefined>;
  /** Sends the request. @returns the body of its response, or the command's reply */
  readonly read: (key: string, target: Target) => Promise<unknown>;
  /** Sends the request. @returns the response or the error, and the error's code */
  readonly visit: (
    key: string,
    target: Target,
  ) => Promise<{ body: unknown; code: string | undefined }>;
}

const EXAMPLES = {
  type: 'asked',
  version: '1',
  partition: '0',
  offset: '0',
  jobId: 'none',
  correlationId: 'none',
  deliveryId: 'none',
  messageId: `msg_${'a'.repeat(26)}`,
};

function pathOf(method: string, template: string, target: Target, given: object): string {
  const { topic, webhook, stream, queue, operation, job, spareJob } = target;
  const ids: Readonly<Record<string, string>> = {
    streams: stream,
    queues: queue,
    schedules: target.schedule,
    operations: operation,
    sources: target.source,
    'batch-jobs': method === 'DELETE' ? spareJob : job,
  };
  const id = ids[template.split('/')[2]!] ?? webhook;
  const parts: Readonly<Record<string, string>> = {
    ...EXAMPLES,
    topic,
    id,
    group: id,
    module: 'access',
    ...given,
  };
  // Only the portal has its own ids for deliveries.
  return template
    .replace(/(?<=^\/v1\/subscriptions.*)deliveryId/, 'messageId')
    .replaceAll(/\{(\w+)\}/g, (_, part: string) => parts[part]!);
}

/**
 * Every row of the access table as an entry point.
 * @param parts values for the parameters of paths
 * @param requests by route; they replace those of the table
 */
export function entryPoints(
  millrace: () => MillraceClient,
  program: () => ForeignProgram,
  parts: Readonly<Record<string, string>> = {},
  requests: Readonly<Record<string, CallOptions & { readonly query?: string }>> = {},
): readonly EntryPoint[] {
  const ofRest = Object.entries(routes).map(([name, { request, ...access }]): EntryPoint => {
    const [method = '', template = ''] = name.split(' ');
    const read = async (key: string | null, target: Target) => {
      const { query = '', ...options } = requests[name] ?? request?.(target) ?? {};
      const path = pathOf(method, template, target, parts) + query;
      return (await millrace().call(method, path, { ...options, key })).body;
    };
    return {
      name,
      ...access,
      read,
      visit: async (key, target) => {
        const body = await read(key, target);
        return { body, code: body['code'] as string | undefined };
      },
      ask: async (key, target) => (await read(key, target))['code'] as string | undefined,
    };
  });
  const ofKafka = Object.entries(commands).map(([name, { request, ...access }]): EntryPoint => {
    const contract = allContracts.find((each) => each.name === name);
    const send = (key: string | null, target: Target) =>
      program().command(contract as RequestContract<unknown, unknown>, request?.(target), key);
    return {
      name,
      ...access,
      visit: async (key, target) => {
        const { value, error } = await send(key, target);
        return { body: error ?? value, code: error?.code };
      },
      read: async (key, target) => (await send(key, target)).value,
      ask: async (key, target) => (await send(key, target)).error?.code,
    };
  });
  return [...ofRest, ...ofKafka];
}
