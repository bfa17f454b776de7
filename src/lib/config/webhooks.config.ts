import { unescape } from 'node:querystring';

import type { ProxySettings } from '#lib/net/egress-proxy.js';
import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import type { Variables } from './variables.js';

/** A smaller number was probably meant as days. */
const MIN_DISABLE_AFTER_SECONDS = 3_600;

/** Where webhooks may go, and for how long they may fail. */
export interface WebhooksSettings {
  /** Private networks that webhooks without a tenant may connect to, as CIDR blocks. */
  readonly allowCidrs: readonly string[];
  /** The same for webhooks with a tenant, whose URL a customer may choose. */
  readonly tenantAllowCidrs: readonly string[];
  /** The egress proxy; undefined: connections are direct. */
  readonly proxy: ProxySettings | undefined;
  /** An endpoint that has failed for this long is disabled; 0: never. */
  readonly disableAfterSeconds: number;
}

/** Its error does not quote the value, which can contain a password. */
function loadProxy(variables: Variables): ProxySettings | undefined {
  const name = 'MILLRACE_WEBHOOK_PROXY_URL';
  const value = variables.optional(name);
  if (value === undefined) return undefined;
  const url = URL.canParse(value) ? new URL(value) : undefined;
  // After an unencoded "/", "?" or "#" in a password, the user name would pass for the host.
  if (!url || !/^https?:$/.test(url.protocol) || url.pathname + url.search + url.hash !== '/') {
    throw new SettingInvalid(
      name,
      'must be an http or https URL like http://user:password@host:3128, with the password percent-encoded',
    );
  }
  const { origin, username, password } = url;
  if (username + password === '') return { origin };
  const credentials = Buffer.from(unescape(`${username}:${password}`));
  return { origin, authorization: `Basic ${credentials.toString('base64')}` };
}

function loadDisableAfter(variables: Variables): number {
  const name = 'MILLRACE_WEBHOOK_DISABLE_AFTER_SECONDS';
  if (variables.optional(name) === '0') return 0;
  return variables.integer(name, MIN_DISABLE_AFTER_SECONDS) ?? declared[name].default;
}

/** The namespace `webhooks`: the variables `MILLRACE_WEBHOOK_…`. */
export const webhooksConfig = defineNamespace<WebhooksSettings>('webhooks', (variables) => ({
  allowCidrs: variables.cidrs('MILLRACE_WEBHOOK_ALLOW_CIDRS'),
  tenantAllowCidrs: variables.cidrs('MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS'),
  proxy: loadProxy(variables),
  disableAfterSeconds: loadDisableAfter(variables),
}));
