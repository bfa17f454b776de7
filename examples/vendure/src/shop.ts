/** Starts the shop's API, or with the argument `worker` a process that runs its jobs. */
import { Millrace } from '@millrace/client';
import { bootstrap, bootstrapWorker, DefaultSearchPlugin, type VendureConfig } from '@vendure/core';
import { MillraceJobQueueStrategy } from './millrace-job-queue-strategy.js';

const isWorker = process.argv[2] === 'worker';

const config: VendureConfig = {
  apiOptions: { hostname: '127.0.0.1', port: Number(process.env.PORT ?? 3000) },
  authOptions: { tokenMethod: 'bearer' },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL, synchronize: !isWorker },
  paymentOptions: { paymentMethodHandlers: [] },
  jobQueueOptions: {
    jobQueueStrategy: new MillraceJobQueueStrategy(new Millrace(), { graceSeconds: 5 }),
  },
  plugins: [DefaultSearchPlugin.init({})],
};

/** The running Nest application. */
export const app = isWorker
  ? (await (await bootstrapWorker(config)).startJobQueue()).app
  : await bootstrap(config);
