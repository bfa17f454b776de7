/** Parsers for the values of options. Each throws InvalidArgumentError. */
import { InvalidArgumentError, Option } from 'commander';

import { parseKeepingDigits } from '../../../src/lib/json/long-numbers.js';

const SECONDS = { s: 1, m: 60, h: 3_600, d: 86_400 };
const DURATION = /^\d{1,7}[smhd]$/;
const POSITION =
  /^(earliest|latest|offset:\d+:\d+(,\d+:\d+)*|\d{4}-\d\d-\d\dT.+(Z|[+-]\d\d:\d\d))$/;

/** The forms of a position, for help. */
export const POSITION_FORMS =
  'earliest, latest, 2026-03-01 (UTC), 2026-03-01T12:00:00Z, 15m (ago), or offset:0:42,1:17';

/** A whole number. */
export const atLeast =
  (least: number) =>
  (text: string): number => {
    if (/^\d{1,15}$/.test(text) && Number(text) >= least) return Number(text);
    throw new InvalidArgumentError(`Use a whole number, at least ${least}.`);
  };

/** A duration such as `15m`, in seconds. */
export function duration(text: string): number {
  if (!DURATION.test(text))
    throw new InvalidArgumentError('Use a duration such as 90s, 15m, 2h or 7d.');
  return Number.parseInt(text, 10) * SECONDS[text.at(-1) as keyof typeof SECONDS];
}

/** A time in RFC 3339, from such a time, a day (its start in UTC) or a duration from now. */
export function futureTime(text: string): string {
  if (/^\d{4}-\d\d-\d\dT/.test(text)) return text;
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return `${text}T00:00:00Z`;
  if (DURATION.test(text)) return new Date(Date.now() + duration(text) * 1000).toISOString();
  throw new InvalidArgumentError('Use 90d, 12h, 2031-03-01 (UTC) or 2031-03-01T12:00:00Z.');
}

/** A position in a topic, in the form of a query. */
export function queryPosition(text: string): string {
  if (POSITION.test(text)) return text;
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return `${text}T00:00:00Z`;
  if (DURATION.test(text)) return new Date(Date.now() - duration(text) * 1000).toISOString();
  throw new InvalidArgumentError(`Use ${POSITION_FORMS}.`);
}

/** A position in a topic, in the form of a body. */
export type Position =
  | 'earliest'
  | 'latest'
  | { time: string }
  | { offsets: Record<string, number> };

/** Like `queryPosition`, for a body. */
export function position(text: string): Position {
  if (text === 'earliest' || text === 'latest') return text;
  const checked = queryPosition(text);
  if (!checked.startsWith('offset:')) return { time: checked };
  const pairs = [...checked.matchAll(/(\d+):(\d+)/g)];
  return { offsets: Object.fromEntries(pairs.map(([, partition, at]) => [partition, Number(at)])) };
}

/** Any JSON value. Long numbers keep their digits. */
export function jsonValue(text: string, expected = 'JSON'): unknown {
  try {
    return parseKeepingDigits(text);
  } catch (error) {
    throw new InvalidArgumentError(
      `Use ${expected} in single quotes. ${(error as Error).message}.`,
    );
  }
}

/** Like `jsonValue`, for an object. */
export function jsonObject(text: string): Record<string, unknown> {
  if (!text.trimStart().startsWith('{'))
    throw new InvalidArgumentError('Use a JSON object in single quotes. It must begin with {.');
  return jsonValue(text, 'a JSON object') as Record<string, unknown>;
}

/** An HTTP address. */
export function httpUrl(text: string): string {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return text;
  throw new InvalidArgumentError('Use an address such as http://localhost:3000/hook.');
}

/** The values of `--type` and `--filter`. */
export interface FilterOptions {
  readonly type?: string | string[];
  readonly filter?: Record<string, unknown>;
}

function addType(type: string, earlier?: string | string[]): string | string[] {
  if (!type.includes('*')) return earlier ? [earlier, type].flat() : type;
  throw new InvalidArgumentError(
    `A type must match exactly. Omit --type for all types, or use --filter '{"prefix":{"type":"order."}}'.`,
  );
}

/** `--type`, a short form of `--filter`. */
export const typeOption = () =>
  new Option('--type <type>', 'only events of this type; repeat it for several')
    .argParser(addType)
    .conflicts('filter');

/** `--filter`. Long numbers keep their digits. */
export const filterOption = () =>
  new Option(
    '--filter <json>',
    `only matching events, such as '{"prefix":{"type":"order."}}'`,
  ).argParser(jsonObject);

/** The filter expression of both options. */
export const filterOf = ({ type, filter }: FilterOptions) =>
  type === undefined ? filter : { exact: { type } };

/** The values of `--at` and `--in`. */
export interface TimeOptions {
  readonly at?: string;
  readonly in?: number;
}

/** `--at`, the time of a scheduled event. */
export const atOption = () =>
  new Option('--at <time>', 'publish it at this time: 2031-03-01T12:00:00Z, or 2031-03-01 (UTC)')
    .argParser(futureTime)
    .conflicts('in');

/** `--in`, which counts by Millrace's clock. */
export const inOption = () =>
  new Option('--in <duration>', 'publish it after this time, such as 15m or 30d').argParser(
    duration,
  );

/** The time of both options; undefined: neither was given. */
export function timingOf({ at, in: delaySeconds }: TimeOptions) {
  if (at !== undefined) return { publishAt: at };
  return delaySeconds === undefined ? undefined : { delaySeconds };
}
