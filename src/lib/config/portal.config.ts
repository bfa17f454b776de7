import { registerAs } from '@nestjs/config';
import { SettingInvalid } from './start-refused.js';
import { Variables, type Environment } from './variables.js';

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

function loadOrigins(variables: Variables): readonly string[] {
  const name = 'MILLRACE_PORTAL_ORIGINS';
  const origins = variables.list(name) ?? [];
  const wrong = origins.find((origin) => !FRAME_SOURCE.test(origin));
  if (wrong === undefined) return origins;
  throw new SettingInvalid(
    name,
    `must be origins like https://app.example or https://*.app.example, without a path, not "${wrong}"`,
  );
}

/** The namespace `portal`: the `MILLRACE_PORTAL_…` variables. */
export const portalConfig = registerAs(
  'portal',
  (env: Environment = process.env, overrides: Partial<PortalSettings> = {}): PortalSettings => {
    const variables = new Variables(env);
    return { url: loadUrl(variables), origins: loadOrigins(variables), ...overrides };
  },
);
