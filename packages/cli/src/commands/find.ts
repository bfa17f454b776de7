import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import { keyCellOf } from '../payload.js';
import type { Session } from '../session.js';
import { atLeast } from '../values.js';

interface FindOptions {
  readonly contains?: true;
  readonly topic?: string;
  readonly tenant?: string;
  readonly limit: number;
}

/** Adds `millrace find`. */
export function addFind(program: Command, session: () => Session): void {
  program
    .command('find <text>')
    .summary('find stored events by an id or a key')
    .description('Lists the events with this id, key, message id or correlation id, newest first.')
    .option(
      '--contains',
      'match a part of an id, key, subject or payload; this reads the whole log',
    )
    .option('--topic <topic>', 'only this topic')
    .option('--tenant <tenant>', 'only this tenant')
    .option('--limit <count>', 'the maximum number to show', atLeast(1), 50)
    .examples('find order-1042')
    .action((text, options) => find(session(), text, options));
}

function find(session: Session, text: string, { contains, limit: left, ...scope }: FindOptions) {
  const search = { ...scope, ...(contains ? { q: text } : { exact: text }) };
  let [isPartial, isEmpty] = [false, true];
  return session.list(
    async ({ cursor, limit }) => {
      const query = { ...search, cursor, limit: Math.min(limit, left) };
      const { data, nextCursor, searched } = await session.request('GET', '/v1/events', { query });
      for (const topic of searched.skippedTopics)
        session.note(`Millrace could not read all of ${topic}, so events may be missing.`);
      isPartial ||= searched.skippedTopics.length > 0;
      isEmpty &&= data.length === 0;
      if (isPartial && isEmpty && !nextCursor)
        throw new Failure(
          'failed',
          'No match was found, but some data could not be read. Try again.',
        );
      left -= data.length;
      if (left <= 0 && nextCursor) session.note('There may be more. Raise --limit to see them.');
      return { data, nextCursor: left > 0 ? nextCursor : null };
    },
    (event) => ({
      stored: event.storedAt,
      topic: event.topic,
      partition: event.partition,
      offset: event.offset,
      type: event.type,
      id: event.eventId,
      key: keyCellOf(event),
      tenant: event.tenant,
      message: event.messageId,
    }),
  );
}
