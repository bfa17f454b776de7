import { findDevServer, Millrace } from '@millrace/client';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Session } from '../session.js';
import { atLeast } from '../values.js';

interface Position {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Adds `millrace copy`. */
export function addCopy(program: Command, session: () => Session): void {
  program
    .command('copy')
    .summary('copy one record into the millrace dev of this folder, to debug it')
    .description(
      'Reads a record from the Millrace at --url, and stores its exact key, value and headers in the same topic of the millrace dev that runs in this folder. It writes nowhere else. The key needs the scope browse.',
    )
    .argument('<topic>')
    .argument('<partition>', undefined, atLeast(0))
    .argument('<offset>', undefined, atLeast(0))
    .examples('copy orders 0 168 --url https://millrace.example.com')
    .action((topic, partition, offset) => copy(session(), { topic, partition, offset }));
}

async function copy(session: Session, params: Position): Promise<void> {
  // No option and no variable names the target, so a pasted command cannot write to production.
  const { url, apiKey } = findDevServer() ?? {};
  if (!apiKey)
    throw new Failure(
      'unavailable',
      'No millrace dev is ready in this folder. Start it, or run this command in its folder.',
    );
  const { record } = await session.request(
    'GET',
    '/v1/topics/{topic}/events/{partition}/{offset}',
    { params, query: { record: true, raw: true } },
  );
  const { topic } = params;
  // The OpenAPI document lacks this route, because `serve` does not have it.
  const stored = (await new Millrace({ url, apiKey }).request(
    'POST',
    '/v1/dev/records' as never,
    { body: { topic, record }, signal: session.signal } as never,
  )) as Omit<Position, 'topic'>;
  await session.show(
    { topic, ...stored },
    `The record is now at ${stored.partition}:${stored.offset} of ${topic}, in the millrace dev at ${url}.`,
  );
}
