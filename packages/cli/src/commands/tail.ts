import type { StoredMessage } from '@millrace/client';

import type { Command } from '../command.js';
import { dataTextOf, keyTextOf } from '../payload.js';
import { Reading, withSelection, type Selection } from '../reading.js';
import type { Session } from '../session.js';
import { printable } from '../text.js';
import { atLeast } from '../values.js';

/** Adds `millrace tail`. */
export function addTail(program: Command, session: () => Session): void {
  withSelection(program.command('tail <topic>'))
    .summary("show a topic's events as they arrive")
    .description(
      'Shows events from now on: time, partition:offset, type, key and payload. It takes no event away from any subscription. Events are in order within each partition.',
    )
    .option('--limit <number>', 'stop after so many events', atLeast(1))
    .examples(
      'tail orders',
      'tail orders --from 15m --type order.paid',
      'tail orders --to latest --key order-7 --json',
    )
    .action((topic, options) => tail(session(), topic, options));
}

function describe(line: string): string {
  const message = JSON.parse(line) as StoredMessage;
  return `${message.storedAt ?? '-'}  ${contentOf(line, message)}`;
}

/** The position, type, key and payload of an event, from its line and the parsed line. */
export function contentOf(line: string, message: StoredMessage): string {
  const { partition, offset, event } = message;
  const data = message.tombstone ? '(tombstone)' : (dataTextOf(line, message) ?? event.data_base64);
  const hint = message.encodedWith && `(not decoded; its schema is ${message.encodedWith})`;
  const columns = [
    `${partition}:${offset}`,
    event.type,
    keyTextOf(message),
    data,
    ...(hint ? [hint] : []),
  ];
  return printable(columns.map((column) => column ?? '-').join('  '));
}

async function tail(session: Session, topic: string, options: Selection & { limit?: number }) {
  const reading = new Reading(session, topic, options);
  let left = options.limit ?? Infinity;
  for await (const lines of reading.lines()) {
    const shown = lines.slice(0, left);
    await session.print(session.json ? shown : shown.map(describe));
    left -= shown.length;
    if (left === 0) break;
  }
  reading.requireWhole();
}
