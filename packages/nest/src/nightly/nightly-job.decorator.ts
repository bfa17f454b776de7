import type { NightlySettings } from '@millrace/client';

import { Marks } from '../marks.js';

export const nightlyMarks = new Marks<{ name: string; settings: NightlySettings }>();

/**
 * Calls a provider's method each night with a `Night`, whose `run` processes the events of the day
 * before as a batch job. One replica gets each night, and another resumes it if that one dies.
 * It starts and stops like a `@QueueWorker`. In a request-scoped provider, `REQUEST` is the night.
 */
export const NightlyJob = (name: string, settings: NightlySettings): MethodDecorator =>
  nightlyMarks.decorator('NightlyJob', { name, settings });
