import type { Holder } from '#lib/quota/quota.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { FileEncoding, FilesSettings } from '#model/subscriptions/batch-settings.js';

/** One row of a file. */
export interface FileEvent {
  readonly record: LogRecord;
  readonly event: CloudEvent;
  /** Undefined: the reader does not decode. */
  readonly decoding?: 'done' | 'failed' | undefined;
}

/** A finished file in the spool. */
export interface LocalFile {
  readonly path: string;
  readonly bytes: number;
  /** Of the content, in hex. */
  readonly sha256: string;
}

/** A file that is being collected in the spool. Make one call at a time. */
export interface Draft {
  /**
   * Adds events. It waits while the spool has no space.
   * @returns how many it has taken, from the first on; fewer than all: the draft is full. An empty
   *   draft always takes one.
   */
  append(events: readonly FileEvent[]): Promise<number>;
  /** Completes the file, also one without events. It stays until `discard`. */
  finish(): Promise<LocalFile>;
  /** Frees the draft's space. Idempotent, and never rejects. */
  discard(): Promise<void>;
}

/** How to collect a file. */
export interface DraftOptions extends FileEncoding {
  /** No holder gets the whole spool. */
  readonly holder: Holder;
  /** Headers of Kafka records to keep, in lower case. */
  readonly recordHeaders: readonly string[];
  /** Makes waiting calls reject. */
  readonly signal: AbortSignal;
  /** Without it, the draft takes all events, because their range is fixed already. */
  readonly limit?: {
    /** The finished file is no larger, unless it has only one event. */
    readonly maxBytes: number;
    /** The spool is full and this draft is the largest: finish it now. */
    readonly onCrowded: () => void;
  };
}

/** Bounded local space for drafts. Its content may be lost at any time. */
export interface Spool {
  open(options: DraftOptions): Draft;
}

/** The folder of one subscription or job. Errors are MillraceErrors that users may see. */
export interface Destination {
  /** The URL of a file. @param name relative to the folder, with `/` */
  urlOf(name: string): string;
  /**
   * Checks that files can be written. Concurrent calls share one check, and a success counts until
   * a write fails.
   * @returns `conditionalWrites`: whether the store itself refuses to replace a file
   */
  probe(): Promise<{ readonly conditionalWrites: boolean }>;
  /**
   * Stores a file unless the name exists. Nobody ever sees a part of it.
   * @param file null: an empty file
   * @returns the size of the file that has the name now; undefined: the store does not reveal it
   */
  write(name: string, file: LocalFile | null, signal: AbortSignal): Promise<number | undefined>;
}

/** A subscription or a job. */
export interface FolderOwner {
  readonly uid: string;
  readonly id: string;
  readonly tenant: string | null;
}

/** Opens destinations. */
export interface Destinations {
  /**
   * Does no I/O and never throws.
   * @param owner its id is the folder below the URL
   */
  open(owner: FolderOwner, files: FilesSettings): Destination;
}

/** Nest injection tokens. */
export const SPOOL = Symbol('Spool');
export const DESTINATIONS = Symbol('Destinations');
