import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { MIB } from './units.js';

/** The limits that the system sets for this process. */
export interface ProcessLimits {
  /** Files and sockets together. */
  readonly openFiles: number;
  readonly memoryBytes: number;
}

/** For Postgres, Kafka, the spool and Node itself. */
const OWN_FILES = 256;
/** The limit of macOS. Windows has none. */
const ASSUMED_OPEN_FILES = 10_240;

/** Node has already raised the soft limit to the hard one. */
function openFilesLimit(): number {
  if (process.platform !== 'linux') return ASSUMED_OPEN_FILES;
  const limit = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
  return Number(limit ?? ASSUMED_OPEN_FILES);
}

/** Reads the limits of this process, which may be those of its container. */
export const processLimits = (): ProcessLimits => ({
  openFiles: openFilesLimit(),
  memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
});

const between = (least: number, value: number, most: number): number =>
  Math.floor(Math.max(least, Math.min(value, most)));

/** A part of the open files that callers may use. */
const files = ({ openFiles }: ProcessLimits, part: number): number =>
  between(4, (openFiles - OWN_FILES) * part, Infinity);

/** The most connections that the HTTP server accepts. */
export const incomingConnectionsOf = (limits: ProcessLimits): number => files(limits, 1 / 2);

/**
 * The most connections of webhooks that stay open between requests. One with TLS takes about 64 KiB,
 * and together they get an eighth of the memory above 256 MiB.
 */
export const idleWebhookConnectionsOf = (limits: ProcessLimits): number =>
  Math.min(files(limits, 1 / 5), between(256, (limits.memoryBytes / MIB - 256) * 2, 20_000));

/** Every resource that callers share, with its bound for the process. docs/reference/limits.md explains them. */
export function capacitiesOf(limits: ProcessLimits) {
  const mebibytes = limits.memoryBytes / MIB;
  return {
    /** With waiting scans and slow requests, they leave 1/24 of the incoming connections free. */
    readers: Math.min(files(limits, 7 / 16), between(2_000, mebibytes / 2, Infinity)),
    body_bytes: between(32, mebibytes / 16, 96) * MIB,
    /** The buffer of the Kafka client. */
    publish_bytes: 64 * MIB,
    /** A tenant's source gets 27/64 of it, which is enough for the largest body. */
    source_bytes: 64 * MIB,
    /** Replies with many bytes of messages, which share the Kafka client and one topic. */
    large_replies: 4,
    scans: between(16, mebibytes / 64, 64),
    /** Each has a connection, and the end of each scan looks at all of them. */
    waiting_scans: Math.min(files(limits, 1 / 48), 1_024),
    /** One event in one subscription. Each takes some kB, and a row in the slow check. */
    event_waits: between(20_000, mebibytes * 10, 50_000),
    /** A quarter of the 128 cancellations that run at once stays free for those that need not wait. */
    cancel_waits: 96,
    slow_requests: files(limits, 1 / 48),
    webhook_requests: Math.min(files(limits, 1 / 5), between(1_024, mebibytes, Infinity)),
    /** Three quarters are enough for two subscriptions at the highest limit. */
    webhook_growth: 684,
    look_ahead_bytes: between(64, mebibytes / 8, 512) * MIB,
    exports: between(16, mebibytes / 256, 32),
    /** Each has a connection and a file. */
    uploads: Math.min(files(limits, 1 / 20), 256),
    spool_bytes: 1_024 * MIB,
  } as const;
}

/** The name of a shared resource. */
export type Resource = keyof ReturnType<typeof capacitiesOf>;
