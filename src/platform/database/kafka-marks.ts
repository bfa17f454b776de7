/** The rules that detect another Kafka, and one that has gone back in time (ADR 136). Pure. */
import { createHash } from 'node:crypto';
import type { InstallationFacts } from '#kafka/transport/installation/installation-log.js';
import type { KafkaRestore, KafkaSettings } from '#lib/config/kafka.config.js';
import { StartRefused } from '#lib/config/start-refused.js';

/** Where Kafka has stored a module's latest mark, as the module's schema remembers it. */
export interface StoredMark {
  readonly module: string;
  /** Kafka's id of the topic `installation`. */
  readonly topicId: string;
  readonly offset: number;
  /** The shift of the latest restore at that time. */
  readonly shift: number;
}

type History = Pick<InstallationFacts, 'marks' | 'restores'>;

/** The process must not run on this Kafka, or not before it has started again. */
export class KafkaRefused extends StartRefused {}

/** A shift is the seconds since then, so it also exceeds the shifts that a restore has lost. */
const SHIFT_ORIGIN_MS = Date.UTC(2026, 0);
/** The least room for lost epochs, whatever the clock says. */
const LEAST_STEP = 100_000;

/** The shift of the latest restore; 0: there was none. */
export const shiftOf = (restores: readonly KafkaRestore[] = []): number =>
  restores.at(-1)?.shift ?? 0;

/** Whether Kafka lacks a mark that it has acknowledged, and no later restore explains that. */
export function isLost({ module, offset, shift }: StoredMark, known: History): boolean {
  const present = shiftOf(known.restores);
  return shift === present ? offset > (known.marks.get(module)?.offset ?? -1) : shift > present;
}

/**
 * Describes a restore. Its epochs must be from before the copy, so they come from the newest mark
 * of these modules: others may have written one since. Without such a mark, the oldest one serves.
 * @param stored of modules that have written no mark since the restore
 * @param now Unix milliseconds
 */
export function restoreOf(
  stored: readonly StoredMark[],
  known: History,
  now: number,
): KafkaRestore {
  const marks = [...known.marks].sort(([, one], [, other]) => one.offset - other.offset);
  const own = marks.findLast(([name]) => stored.some(({ module }) => module === name));
  const highest = Math.max(shiftOf(known.restores), ...stored.map(({ shift }) => shift));
  return {
    epochs: (own ?? marks[0])?.[1].epochs ?? {},
    shift: Math.max(highest + LEAST_STEP, Math.floor((now - SHIFT_ORIGIN_MS) / 1_000)),
  };
}

/** Modules whose marks this Kafka cannot explain. */
export interface Strangers {
  readonly modules: readonly string[];
  /** Whether all their marks were in this very topic `installation`. Only then can it be a restore. */
  readonly isSameTopic: boolean;
}

const placeOf = ({ brokers, prefix }: KafkaSettings): string =>
  `${brokers.join(',')} (prefix "${prefix}")`;

function emptiedKafka(modules: string, kafka: KafkaSettings): string {
  const advice =
    kafka.declaredRestore === undefined
      ? 'If you have restored Kafka, declare that with MILLRACE_KAFKA_RESTORED.'
      : 'The name in MILLRACE_KAFKA_RESTORED belongs to an earlier restore. If you have restored Kafka again, set a new name.';
  return `The database of ${modules} last ran with ${placeOf(kafka)}, but that Kafka has lost Millrace's records, and perhaps events. ${advice}`;
}

function anotherKafka(modules: string, kafka: KafkaSettings): string {
  const inVain =
    kafka.declaredRestore === undefined
      ? ''
      : ` MILLRACE_KAFKA_RESTORED does not help: a restored Kafka keeps its topic ids, but ${kafka.prefix}installation has another id here.`;
  return `The database of ${modules} last ran with another Kafka or prefix than ${placeOf(kafka)}. Events that wait there would never be delivered.${inVain} Check KAFKA_BROKERS, MILLRACE_KAFKA_PREFIX and MILLRACE_DATA_DIR. To leave the embedded broker with its events, use "millrace migrate". To move to a mirror, follow docs/reference/recovery.md#move-to-a-mirror-with-mirrormaker-2, or all its events are delivered again.`;
}

/**
 * Accepts modules that last ran on another Kafka only with a code. The code names the present
 * Kafka, so all processes share it, and a forgotten variable accepts no third one.
 * @throws KafkaRefused
 */
export function requireAbandoned(
  { modules, isSameTopic }: Strangers,
  topicId: string,
  kafka: KafkaSettings,
): void {
  const code = createHash('sha256').update(topicId).digest('hex').slice(0, 12);
  if (kafka.abandoned === code || kafka.abandoned === 'always') return;
  const reason = (isSameTopic ? emptiedKafka : anotherKafka)(modules.join(', '), kafka);
  throw new KafkaRefused(
    `${reason} MILLRACE_ABANDON_KAFKA=${code} gives up the former Kafka and its events.`,
  );
}
