import type { ModuleName } from '#model/module-names.js';
import * as sample from '#model/samples.js';
import { healthReportSchema } from '#model/subscriptions/health.js';
import { defineEvent } from './contract.js';

const healthReported = (owner: ModuleName) =>
  defineEvent({
    name: `${owner}.health.reported.v1`,
    owner,
    description: 'The health of a subscription has changed, or it has new gaps.',
    schema: healthReportSchema,
    example: {
      subscriptionUid: sample.uid,
      at: sample.at,
      health: sample.healthy,
      alerts: ['recovered'],
    },
  });

export const streamHealthReported = healthReported('streams');
export const queueHealthReported = healthReported('queues');
export const webhookHealthReported = healthReported('webhooks');
export const batchHealthReported = healthReported('batches');
