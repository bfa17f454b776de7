import type { QueueMessageOf } from '@millrace/client';

/** The data of each type of job. */
export interface Jobs {
  thumbnail: { photo: string };
  import: { photos: string[] };
  sweep: undefined;
  mail: { to: string; attempts: number };
}

export type Job<Type extends keyof Jobs> = QueueMessageOf<Jobs, Type>;
