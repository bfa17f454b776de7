import type { TimelineEvent, TimelineOptions } from '@millrace/client';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import { isMessageId, NAME_FORMS, recordsNamed } from '../record-name.js';
import type { Session } from '../session.js';
import { counted, printable, stateText } from '../text.js';
import { groupLineText } from './groups.js';

const MAX_INDENT = 20;

/** Adds `millrace timeline`. */
export function addTimeline(program: Command, session: () => Session): void {
  program
    .command('timeline <name>')
    .summary('show everything that an event caused')
    .description(`Give a correlation id, or name any event of the chain by ${NAME_FORMS}.`)
    .option('--tenant <tenant>', 'needed if several tenants use the id; "" for no tenant')
    .option('--topic <topic>', 'the topic of a key or a position')
    .option('--view <view>', 'folded, all or failed', 'folded')
    .examples('timeline order-1042 --tenant acme')
    .action((id, options) => show(session(), id, options));
}

function linesOf(event: TimelineEvent, start: number): string[] {
  const { type, eventId, topic, publishedBy, source, depth, reminder, position } = event;
  const time = `${((Date.parse(event.at) - start) / 1000).toFixed(3)} s`;
  const lines = [
    `${type} ${eventId} in ${topic}, by ${publishedBy ?? source}`,
    depth === 0 && event.causationId && `- its cause ${event.causationId} is not in this timeline`,
    reminder &&
      `- reminder: ${position ? 'fired' : (reminder.error ?? `scheduled for ${event.at}`)}`,
    ...event.deliveries.map(({ subscription, attempts, ...rest }) => {
      const error = rest.error ?? attempts.findLast((attempt) => attempt.error)?.error;
      return `- ${subscription.id}: ${stateText(rest)}${error ? `, last error: ${error.message} ${rest.answer ?? ''}` : ''}`.trimEnd();
    }),
    event.moreDeliveries > 0 && `- ${counted(event.moreDeliveries, 'more subscription')}`,
    ...event.groups.map((line) => `- group ${line.id} ${groupLineText(line)}`),
    event.moreGroups > 0 && `- ${counted(event.moreGroups, 'more group')}`,
    event.foldedAfter > 0 && `... ${counted(event.foldedAfter, 'more event')} (--view all)`,
  ];
  const indent = '  '.repeat(1 + Math.min(depth, MAX_INDENT));
  return lines
    .filter(Boolean)
    .map((line, at) => `${(at ? '' : time).padStart(13)}${indent}${line}`);
}

type Options = TimelineOptions & { readonly topic?: string };

/** The chain with this id, or else that of the newest record with this name. */
async function timelineOf(session: Session, name: string, { topic, ...options }: Options) {
  const read = (id: string) => session.client.timeline(id, { ...options, signal: session.signal });
  let timeline = await read(name);
  if (timeline.totals.events > 0 || timeline.otherTenants.length > 0 || isMessageId(name))
    return timeline;
  for await (const { messageId } of recordsNamed(session, name, { topic, tenant: options.tenant }))
    if (timeline.totals.events === 0) timeline = await read(messageId);
    else if (!timeline.events.some((event) => event.messageId === messageId)) {
      session.note('Older records with this key are not shown. "millrace find" lists them.');
      break;
    }
  return timeline;
}

async function show(session: Session, id: string, options: Options): Promise<void> {
  const timeline = await timelineOf(session, id, options);
  const { correlationId, events, totals, ended, otherTenants } = timeline;
  const unread = [...timeline.skippedTopics, ...timeline.unavailableModules];
  for (const name of unread) session.note(`Parts may be missing, because ${name} is unavailable.`);
  if (timeline.truncated) session.note('The chain is too large, so events are missing.');
  if (otherTenants.length > 0)
    session.note(printable(`See also --tenant ${otherTenants.join(', ')}.`));
  if (totals.events === 0)
    throw new Failure(
      'failed',
      unread.length > 0
        ? 'No match was found, but some data could not be read. Try again.'
        : 'No event has this correlation id, message id, id or key. A position needs --topic.',
    );
  const counts = Object.entries(totals)
    .filter(([, count]) => count > 0)
    .map(([name, count]) => (name === 'events' ? counted(count, 'event') : `${count} ${name}`));
  const head = `${correlationId} has ${ended ? '' : 'not '}ended: ${counts.join(', ')}`;
  const lines = events.flatMap((event) => linesOf(event, Date.parse(events[0]!.at)));
  await session.show(timeline, [head, ...lines].map(printable).join('\n'));
}
