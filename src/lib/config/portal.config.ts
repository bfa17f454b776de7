import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import type { Variables } from './variables.js';

/** Where customers reach the portal, and which pages may embed it. */
export interface PortalSettings {
  /** The origin of its links; undefined: that of the request which asks for a link. */
  readonly url: string | undefined;
  /** The sources of `frame-ancestors`: `https://app.example`, `https://*.app.example`. */
  readonly origins: readonly string[];
}

/** A policy can name no IPv6 address, and other characters could add a directive to it. */
const FRAME_SOURCE = /^https?:\/\/(?:\*\.)?[a-z\d-]+(?:\.[a-z\d-]+)*(?::\d{1,5})?$/;

function loadUrl(variables: Variables): string | undefined {
  const name = 'MILLRACE_PORTAL_URL';
  const text = variables.text(name, '');
  if (text === '') return undefined;
  const url = /^https?:\/\//.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && url.href === `${url.origin}/`) return url.origin;
  throw new SettingInvalid(name, 'must be an origin like https://webhooks.example, without a path');
}

/** The namespace `portal`: the `MILLRACE_PORTAL_…` variables. */
export const portalConfig = defineNamespace<PortalSettings>('portal', (variables) => ({
  url: loadUrl(variables),
  origins: variables.listOf(
    'MILLRACE_PORTAL_ORIGINS',
    (origin) => FRAME_SOURCE.test(origin),
    'origins like https://app.example or https://*.app.example, without a path',
  ),
}));
