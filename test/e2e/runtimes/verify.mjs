/** Verifies a webhook, in each runtime that has Node's modules. */
import { createHmac } from 'node:crypto';

import { verifyWebhook } from '@millrace/client/webhooks';

/** Returns the data of a signed request, and the status for a changed one. */
export function verify() {
  const [key, time] = ['k'.repeat(32), Math.floor(Date.now() / 1000)];
  const body = '{"type":"a","timestamp":"2026-01-01T00:00:00Z","data":"é"}';
  const signature = createHmac('sha256', key).update(`m.${time}.${body}`).digest('base64');
  const headers = new Headers({
    'webhook-id': 'm',
    'webhook-timestamp': time,
    'webhook-signature': `v1,${signature}`,
  });
  return [body, `${body} `].map((text) => {
    try {
      return verifyWebhook(`whsec_${btoa(key)}`, new TextEncoder().encode(text), headers)[0].event
        .data;
    } catch (error) {
      return error.status ?? error.message;
    }
  });
}
