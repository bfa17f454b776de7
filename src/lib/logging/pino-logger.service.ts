import type { LoggerService } from '@nestjs/common';
import { pino, type DestinationStream, type Level, type LevelWithSilent, type Logger } from 'pino';

import { isError } from '#lib/errors/is-error.js';
import { messageOf } from '#lib/errors/message-of.js';

const COLOURS: Readonly<Record<number, string>> = {
  10: '\u001B[90mtrace',
  20: '\u001B[90mdebug',
  30: '\u001B[32m info',
  40: '\u001B[33m warn',
  50: '\u001B[31merror',
  60: '\u001B[35mfatal',
};
const PLAIN = '\u001B[0m';

interface Line {
  readonly level: number;
  readonly time: number;
  readonly context?: string;
  readonly msg?: string;
  readonly stack?: string;
  readonly err?: { readonly stack?: string };
  readonly [field: string]: unknown;
}

/** Converts a JSON line of pino to readable text. */
export function readableLine(json: string): string {
  const { level, time, context, msg, stack, err, ...fields } = JSON.parse(json) as Line;
  const clock = new Date(time).toISOString().slice(11, 23);
  const where = context ? ` [${context}]` : '';
  const more = Object.keys(fields).length > 0 ? ` ${JSON.stringify(fields)}` : '';
  const trace = [stack, err?.stack].filter(Boolean).map((each) => `\n${each}`);
  return `${clock} ${COLOURS[level] ?? level}${PLAIN}${where} ${msg ?? ''}${more}${trace.join('')}\n`;
}

/** A destination for pino that writes readable lines. */
const readableStream = (out: { write(text: string): unknown }): DestinationStream => ({
  write: (json) => {
    out.write(readableLine(json));
  },
});

/**
 * A destination for pino that drops the lines which it cannot write, as on a full disk. pino's own
 * throws at the caller, which ends the process. The next line that is written reports the loss.
 * @param open called again after each failure, because pino's destination keeps all failed lines
 */
export function droppingStream(open: () => DestinationStream): DestinationStream {
  let stream = open();
  let dropped = 0;
  let reason = '';
  const reportLoss = (): void => {
    const msg = `${dropped} lines of the log could not be written: ${reason}`;
    // The disk may have taken a part of the first of them.
    stream.write(
      `\n${JSON.stringify({ level: pino.levels.values['warn'], time: Date.now(), msg })}\n`,
    );
    dropped = 0;
  };
  return {
    write: (line) => {
      try {
        if (dropped > 0) reportLoss();
        stream.write(line);
      } catch (error) {
        dropped += 1;
        reason = messageOf(error);
        stream = open();
      }
    },
  };
}

/** Fields that are removed from logged objects. */
const SECRETS = [
  'authorization',
  'key',
  'secret',
  'secretAccessKey',
  'password',
  'headers.authorization',
];

interface Entry {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly text: string;
}

function entryOf(message: unknown): Entry {
  if (isError(message)) return { fields: { err: message }, text: message.message };
  if (typeof message === 'object' && message !== null) {
    const { message: text, ...fields } = message as Record<string, unknown>;
    return { fields, text: typeof text === 'string' ? text : '' };
  }
  return { fields: {}, text: String(message) };
}

/**
 * Nest's logger on top of pino. Writes JSON lines, or readable lines to a terminal. Nest passes the
 * context as the last argument, after an error's stack.
 */
export class PinoLogger implements LoggerService {
  private readonly pino: Logger;

  /** @param stream default: standard output */
  constructor(level: LevelWithSilent, stream: DestinationStream = defaultStream()) {
    this.pino = pino({ level, base: undefined, redact: SECRETS }, stream);
  }

  log(message: unknown, ...rest: unknown[]): void {
    this.write('info', message, rest);
  }

  error(message: unknown, ...rest: unknown[]): void {
    this.write('error', message, rest);
  }

  warn(message: unknown, ...rest: unknown[]): void {
    this.write('warn', message, rest);
  }

  debug(message: unknown, ...rest: unknown[]): void {
    this.write('debug', message, rest);
  }

  verbose(message: unknown, ...rest: unknown[]): void {
    this.write('trace', message, rest);
  }

  fatal(message: unknown, ...rest: unknown[]): void {
    this.write('fatal', message, rest);
  }

  private write(level: Level, message: unknown, rest: readonly unknown[]): void {
    if (!this.pino.isLevelEnabled(level)) return;
    const { fields, text } = entryOf(message);
    const context = typeof rest.at(-1) === 'string' ? rest.at(-1) : undefined;
    const stack = rest.length > 1 && typeof rest[0] === 'string' ? rest[0] : undefined;
    this.pino[level]({ context, ...(stack ? { stack } : {}), ...fields }, text);
  }
}

const defaultStream = (): DestinationStream =>
  process.stdout.isTTY
    ? readableStream(process.stdout)
    : droppingStream(() => pino.destination({ dest: 1, sync: true }));
