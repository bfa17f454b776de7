import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';
import { Variables, type Environment } from './variables.js';

/** Where the process listens, and for which pages. */
export interface HttpSettings {
  readonly host: string;
  /** 0 selects a free one. */
  readonly port: number;
  /** Origins whose pages may use the API: `https://shop.example`. */
  readonly allowOrigins: readonly string[];
}

/**
 * Whether a text has the form of the header `Origin`: scheme, host, and the port unless it is the
 * scheme's default. Apps and extensions use their own schemes.
 */
function isOrigin(text: string): boolean {
  if (text.includes('*') || !URL.canParse(text)) return false;
  const { protocol, host } = new URL(text);
  return host !== '' && text === `${protocol}//${host}`;
}

/** Hosting platforms name the port in `PORT`. Millrace's own variable wins. */
const portVariable = (variables: Variables): string =>
  variables.optional('MILLRACE_HTTP_PORT') === undefined ? 'PORT' : 'MILLRACE_HTTP_PORT';

/** A platform that sets `PORT` also expects to reach it, and would only report a failed check. */
export function httpWarnings(env: Environment): readonly string[] {
  const variables = new Variables(env);
  const port = portVariable(variables) === 'PORT' ? variables.optional('PORT') : undefined;
  if (port === undefined || variables.optional('MILLRACE_HTTP_HOST') !== undefined) return [];
  return [
    `Millrace takes its port ${port} from PORT, but listens only on 127.0.0.1. Set MILLRACE_HTTP_HOST=0.0.0.0 if other machines must reach it, or MILLRACE_HTTP_PORT if PORT belongs to another program.`,
  ];
}

/** The namespace `http`: the `MILLRACE_HTTP_…` variables, and `PORT`. */
export const httpConfig = defineNamespace<HttpSettings>('http', (variables) => ({
  host: variables.text('MILLRACE_HTTP_HOST', declared.MILLRACE_HTTP_HOST.default),
  port: variables.port(portVariable(variables), declared.MILLRACE_HTTP_PORT.default),
  allowOrigins: variables.listOf(
    'MILLRACE_HTTP_ALLOW_ORIGINS',
    isOrigin,
    'exact origins like https://shop.example, without a path or "*"',
  ),
}));
