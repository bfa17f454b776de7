import { registerAs } from '@nestjs/config';
import { Variables, type Environment } from './variables.js';

/** Where webhooks may go. */
export interface WebhooksSettings {
  /** Private networks that webhooks may connect to, as CIDR blocks. */
  readonly allowCidrs: readonly string[];
}

/** The namespace `webhooks`: `MILLRACE_WEBHOOK_ALLOW_CIDRS`. */
export const webhooksConfig = registerAs(
  'webhooks',
  (env: Environment = process.env, overrides: Partial<WebhooksSettings> = {}): WebhooksSettings => {
    return { allowCidrs: new Variables(env).cidrs('MILLRACE_WEBHOOK_ALLOW_CIDRS'), ...overrides };
  },
);
