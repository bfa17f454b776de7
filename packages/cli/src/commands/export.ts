import { appendFileSync, lstatSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import { Reading, withSelection, type Selection } from '../reading.js';
import type { Session } from '../session.js';

/** Adds `millrace export`. */
export function addExport(program: Command, session: () => Session): void {
  withSelection(program.command('export <topic>'))
    .summary('write a range of a topic as NDJSON')
    .description(
      'Writes a line of JSON per event, by default from earliest to latest. Times refer to when Millrace stored an event, so consecutive ranges hold each event once. The export is complete only if the exit code is 0.',
    )
    .option(
      '-o, --output <file>',
      'a file, which appears when the export has reached its end; - for standard output',
    )
    .examples(
      'export orders --from 2026-03-01 --to 2026-03-02 -o march-1.ndjson',
      'export orders --type order.paid | gzip > paid.ndjson.gz',
    )
    .action((topic, options) => exportRange(session(), topic, options));
}

type Write = (lines: Buffer) => Promise<void> | void;

const LINE_FEED = 10;

function countLines(lines: Buffer): number {
  let count = 0;
  for (let at = lines.indexOf(LINE_FEED); at >= 0; at = lines.indexOf(LINE_FEED, at + 1))
    count += 1;
  return count;
}

async function intoFile(path: string, fill: (write: Write) => Promise<void>): Promise<void> {
  // Renaming would replace a device or a link, such as /dev/stdout.
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === false)
    throw new Failure(
      'usage',
      `${path} is not a regular file. Omit --output and redirect the output.`,
    );
  const file = await open(`${path}.partial`, 'w');
  try {
    // The command has nothing else to do, and a trip to the thread pool costs more than the write.
    await fill((lines) => appendFileSync(file.fd, lines));
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(`${path}.partial`, path);
}

async function exportRange(
  session: Session,
  topic: string,
  options: Selection & { output?: string },
) {
  const { to = 'latest' } = options;
  const output = options.output === '-' ? undefined : options.output;
  const reading = new Reading(session, topic, { ...options, to });
  let events = 0;
  const copy = async (write: Write): Promise<void> => {
    for await (const lines of reading.chunks()) {
      await write(lines);
      events += countLines(lines);
    }
  };
  session.progress(() => {
    const most = reading.range.reduce((sum, part) => sum + part.toOffset! - part.fromOffset, 0);
    return most === 0 ? 'No events yet…' : `${events} of at most ${most} events…`;
  });
  await (output === undefined ? copy((lines) => session.write(lines)) : intoFile(output, copy));
  const next = nextPlace(reading);
  const summary = session.json
    ? JSON.stringify({ events, gaps: reading.gaps, next })
    : `Exported ${events} events. The next export can use --from ${next}`;
  if (output === undefined) session.note(summary);
  else await session.print([summary]);
  reading.requireWhole();
}

/** A truncated log ends earlier than the range did. */
function nextPlace({ range, gaps }: Reading): string {
  const ends = new Map(range.map(({ partition, toOffset }) => [partition, toOffset]));
  for (const gap of gaps) if (gap.reason === 'truncated') ends.set(gap.partition, gap.fromOffset);
  return `offset:${[...ends].map((pair) => pair.join(':')).join(',')}`;
}
