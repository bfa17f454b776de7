import type {
  NewEvent,
  Outcome,
  Published,
  PublishError,
  Scheduled,
  WaitOptions,
} from '@millrace/client';
import { stringify } from '@millrace/client';
import { addAbortSignal } from 'node:stream';

import type { Command } from '../command.js';
import { eventOfExport, isExported } from '../exported-event.js';

import { Failure } from '../failure.js';
import { textOf } from '../input-file.js';
import type { Session } from '../session.js';
import { counted, stateText } from '../text.js';
import { topicsOf } from '../topics-of.js';
import { atOption, duration, inOption, timingOf } from '../values.js';

/** Adds `millrace publish`. */
export function addPublish(program: Command, session: () => Session): void {
  program
    .command('publish')
    .summary('publish events, now or later')
    .description(
      'Publishes an event, and prints its position when it is stored. Without a payload, it publishes each line of standard input: a JSON payload, or a whole event from `export`. It stops after an error, and names the lines that failed. With --at or --in, Millrace keeps the events and publishes them later.',
    )
    .argument('<topic>')
    .argument('[json]', 'the payload')
    .option('--type <type>', "what happened, such as order.placed (default: the topic's name)")
    .option('--key <key>', 'events with the same key share a partition and stay in order')
    .option('--key-base64 <bytes>', 'replaces --key for a key that is not text')
    .option(
      '--unique-key <key>',
      'a queue merges waiting jobs with this key and type into the newest',
    )
    .option('--id <id>', 'the same id and source give the same message id (default: random)')
    .option('--source <uri>', 'who publishes it')
    .option('--subject <subject>', 'what it is about')
    .option('--tenant <tenant>', 'the customer that it belongs to')
    .option('--idempotency-key <key>', 'a repeat with this key within 24 hours stores nothing')
    .addOption(atOption())
    .addOption(inOption())
    .option(
      '--replace',
      'take the place of the scheduled event with this --id, even a published one',
    )
    .option('--delay <duration>', 'publish it now, but let queues hold it back: 90s, 2h', duration)
    .option('--wait', 'wait until all matching subscriptions have finished it, and print how')
    .option('--wait-for <ids>', 'like --wait, for these subscriptions: mail,invoices')
    .option('--wait-timeout <duration>', 'like --wait, with this limit (default: 30s)', duration)
    .examples(
      `publish orders '{"total":25}' --type order.placed --key order-7`,
      `publish trials '{"user":7}' --type trial.ended --id trial-7 --in 30d`,
      `publish orders '{"total":25}' --wait`,
      'publish orders < payloads.ndjson',
    )
    .action((topic, json, { wait, waitFor, waitTimeout, ...options }) => {
      const { delay, idempotencyKey, replace, at, in: after, ...attributes } = options;
      const timing = timingOf({ at, in: after });
      if (replace && (timing === undefined || options.id === undefined))
        throw new Failure('usage', '--replace needs --id, and --at or --in.');
      const event = { ...attributes, delaySeconds: delay };
      const waits = (wait ?? waitFor ?? waitTimeout) !== undefined;
      if (waits && (timing !== undefined || json === undefined))
        throw new Failure('usage', '--wait needs one payload as an argument, and no --at or --in.');
      const waiting = waits
        ? { subscriptions: waitFor?.split(','), timeoutSeconds: waitTimeout }
        : undefined;
      return publish(session(), json, { topic, event, idempotencyKey, timing, replace, waiting });
    });
}

/** What all events of a command share. */
interface Publication {
  readonly topic: string;
  readonly event: NewEvent;
  readonly idempotencyKey?: string;
  readonly timing: ReturnType<typeof timingOf>;
  readonly replace?: boolean;
  readonly waiting?: WaitOptions;
}

interface Line {
  readonly number: number;
  readonly text: string;
  readonly json: unknown;
}

async function publish(session: Session, json: string | undefined, publication: Publication) {
  if (json !== undefined) {
    const lines = [lineAt(1, json, 'The payload')];
    if (publication.waiting) await requireWaitable(session, publication);
    return send(session, lines, publication);
  }
  if (session.host.stdin.isTTY)
    throw new Failure('usage', 'Give a JSON payload, or pipe lines of JSON in.');
  const naming = { id: publication.event.id, 'idempotency-key': publication.idempotencyKey };
  for (const [option, value] of Object.entries(naming))
    if (value !== undefined)
      throw new Failure('usage', `--${option} names one event. Give its payload as an argument.`);
  let [stored, sentUpTo] = [0, 0];
  const count = session.counter(() => `Stored ${counted(stored, 'event')} so far…`);
  try {
    for await (const lines of inputOf(session)) {
      sentUpTo = lines.at(-1)?.number ?? sentUpTo;
      await send(session, lines, publication, () => (stored += 1));
      count();
    }
  } catch (error) {
    const rest = sentUpTo === 0 ? 'No line was sent.' : `No line after line ${sentUpTo} was sent.`;
    session.note(`Stored ${counted(stored, 'event')}. ${rest}`);
    throw error;
  }
}

const LINE_FEED = 10;

/** Yields the lines that arrive together, so they share a request. @throws Failure */
async function* inputOf({ host, signal }: Session): AsyncGenerator<Line[]> {
  let count = 0;
  const linesIn = (parts: readonly Buffer[]): Line[] =>
    textOf('-', Buffer.concat(parts), count + 1)
      .split(/\r?\n/)
      .flatMap((text) => {
        count += 1;
        const line = text.replace(/\r$/, '');
        return line.trim() === ''
          ? []
          : lineAt(count, line, `Line ${count} of standard input`, ONE_PER_LINE);
      });
  let rest: Buffer[] = [];
  for await (const part of addAbortSignal(signal, host.stdin)) {
    const chunk = Buffer.from(part);
    const end = chunk.lastIndexOf(LINE_FEED);
    if (end >= 0) {
      yield linesIn([...rest, chunk.subarray(0, end)]);
      rest = [];
    }
    rest.push(chunk.subarray(end + 1));
  }
  yield linesIn(rest);
}

const ONE_PER_LINE =
  " Each line must be one whole payload. `jq -c .` makes such a line of an indented file, and `jq -c '.[]'` one of each item in an array.";

function lineAt(number: number, text: string, name: string, advice = ''): Line {
  try {
    return { number, text, json: JSON.parse(text) };
  } catch (error) {
    throw new Failure('usage', `${name} is not JSON: ${(error as Error).message}.${advice}`);
  }
}

function describe(result: Published | Scheduled): string {
  const { id, messageId, topic, duplicate } = result;
  if ('publishAt' in result)
    return duplicate
      ? `A duplicate: ${id} is already scheduled for ${result.publishAt} in ${topic}. Its status is ${result.status}.${result.warning ? ' To schedule it anew, add --replace.' : ''}`
      : `Scheduled ${id} for ${result.publishAt} in ${topic}.`;
  const place = `in ${topic}, partition ${result.partition}, offset ${result.offset}.`;
  return duplicate
    ? `A duplicate: ${messageId} is already ${place}`
    : `Stored ${messageId} ${place}`;
}

async function sendLine(
  { client, signal }: Session,
  { text, json }: Line,
  { topic, event, idempotencyKey, timing, replace }: Publication,
): Promise<Published | Scheduled> {
  // As bytes, so that long numbers keep their digits.
  const data = Uint8Array.from(Buffer.from(text));
  const { event: own, recordHeaders } = isExported(json)
    ? eventOfExport(text, json)
    : { event: { data, extensions: { datacontenttype: 'application/json' } } };
  if (timing !== undefined && recordHeaders)
    throw new Failure('usage', 'A scheduled event cannot have record headers. Omit --at and --in.');
  const whole = { ...own, ...event };
  const options = { signal, idempotencyKey, ...(recordHeaders && { recordHeaders }) };
  return timing === undefined
    ? client.publish(topic, whole, options)
    : client.schedule(topic, whole, { ...options, ...timing, replace });
}

/** Fails before the event is stored if a name is wrong, or if the key may not check that. */
async function requireWaitable({ client, signal }: Session, { topic, waiting }: Publication) {
  for (const id of waiting?.subscriptions ?? [])
    if (!topicsOf(await client.subscriptions.get(id, { signal })).includes(topic))
      throw new Failure('usage', `The subscription ${id} does not read the topic ${topic}.`);
}

const lineOf = ({
  subscription: { id, kind },
  state,
  reason,
  error,
  result,
  resultError,
  supersededByOffset,
}: Outcome): string => {
  if (supersededByOffset)
    return `${id} (${kind}): ${state}, superseded by offset ${supersededByOffset}`;
  const detail = result === undefined ? (resultError ?? error?.message) : result;
  return `${id} (${kind}): ${stateText({ state, reason })}${detail === undefined ? '' : ` ${stringify(detail)}`}`;
};

async function showOutcomes(session: Session, published: Published, options: WaitOptions) {
  const { client, signal, patience } = session;
  // The wait has its own limit.
  patience.endless = true;
  // A wait of no time fails at once, and says what is unfinished. Other errors end the real wait too.
  patience.onSilence = () =>
    void client.waitFor(published, { ...options, signal, timeoutSeconds: 0 }).catch((error) => {
      for (const outcome of (error.problem?.outcomes ?? []) as Outcome[])
        if (!outcome.finished) session.note(`Waiting for ${lineOf(outcome)}`);
    });
  const { handled, outcomes } = await client.waitFor(published, { ...options, signal });
  for (const outcome of outcomes) await session.show(outcome, lineOf(outcome));
  const who = outcomes.length === 0 ? 'no subscription matches' : 'not every subscription handled';
  if (!handled) throw new Failure('failed', `The event is stored, but ${who} it.`);
}

async function send(
  session: Session,
  lines: readonly Line[],
  publication: Publication,
  onStored?: () => void,
) {
  const results = await Promise.allSettled(
    lines.map((line) => sendLine(session, line, publication)),
  );
  let firstError: PublishError | undefined;
  for (const [index, result] of results.entries()) {
    if (result.status === 'fulfilled') {
      onStored?.();
      await session.show(result.value, describe(result.value));
      if (publication.waiting)
        await showOutcomes(session, result.value as Published, publication.waiting);
      continue;
    }
    const error = result.reason as PublishError;
    const name = error.eventId === undefined ? 'the same key' : `--id ${error.eventId}`;
    const outcome = error.mayBeStored ? `may be stored. Repeat it with ${name}` : 'is not stored';
    session.note(`The event of line ${lines[index]!.number} ${outcome}.`);
    firstError ??= error;
  }
  if (firstError) throw firstError;
}
