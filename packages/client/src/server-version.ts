/** Recognises the refusals of an older Millrace. It asks for nothing and keeps no state (ADR 284). */
import { MillraceError } from './errors.js';

/** The code of the error for a feature that the server lacks. */
export const SERVER_TOO_OLD = 'CLIENT.SERVER_TOO_OLD';

const VERSION = '0.2.0';

/** The routes that came with that version, by the client's name for them. */
const ROUTES = Object.entries({
  waitFor: /^POST .*}\/waits$/,
  timeline: /^GET \/v1\/timelines\//,
  listJobs: /^GET .*}\/messages$/,
  failureGroups: /^GET .*}\/failure-groups$/,
  deleteDeadLetters: /^POST .*\/dead-letters\/delete$/,
});

/** Its new fields, each after the end of its path. On another route, such a field is a mistake. */
const FIELDS = [
  /events uniqueKey$/,
  /v1\/events exact$/,
  /schedules\/{id} everySeconds$/,
  /subscriptions(\/{id})? (deadLetterRetentionSeconds|queue\.(outcomeTopic|shareOutcomes))$/,
  /}\/(dead-letters\/redrive|retry-now) group$/,
  /(nack|reject) (progress|reasons|stacks)$/,
  /release unhandledSeconds$/,
  /receive prefetch$/,
];

/**
 * Returns CLIENT.SERVER_TOO_OLD if the server's age explains the error, and else the error itself.
 * @param path the request's path, with its `{name}` not filled in
 */
export const explainAge = (error: MillraceError, path: string, method = 'GET'): MillraceError => {
  const { code, status, problem } = error;
  const { attribute, fields = [attribute], apiRevision } = problem;
  let feature: string | undefined;
  // A newer server also lacks the routes of the modules that it does not run.
  if (/\.(ROUTE_NOT_FOUND|METHOD_NOT_ALLOWED)$/.test(code) && !apiRevision)
    feature = ROUTES.find(([, route]) => route.test(`${method} ${path}`))?.[0];
  else if (/\.(UNKNOWN_FIELD|ATTRIBUTE_NAME_INVALID)$/.test(code))
    feature = (fields as string[]).find((name) =>
      FIELDS.some((field) => field.test(`${path} ${name}`)),
    );
  if (!feature) return error;
  return new MillraceError(
    SERVER_TOO_OLD,
    `"${feature}" needs Millrace ${VERSION} or newer (${method} ${path}). Upgrade the server.`,
    { status, problem: { ...problem, feature, requiredVersion: VERSION }, cause: error },
  );
};
