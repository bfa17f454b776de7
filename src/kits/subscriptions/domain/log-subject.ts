/** The subject of a line in the log, for a sum such as "7 more partitions could not be read". */
export interface LogSubject {
  readonly id: string;
  /** Default: a subscription. */
  readonly noun?: string;
  /** Lines with the same text here are summed up together. */
  readonly did: string;
}
