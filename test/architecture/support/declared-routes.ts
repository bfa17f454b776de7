import type { Source } from './sources.js';

const CONTROLLER = /^@Controller\((?:'([^']*)')?\)/;
const HANDLER = /^ {2}@(Get|Post|Put|Patch|Delete)\((?:'([^']*)')?\)/;
/** Routes that are put on Fastify itself have their whole path. */
const ON_FASTIFY = /\.(get|post|put|patch|delete)<?\w*>?\(\s*'(\/[^']*)'/g;
/** Routes of `EventRoutes` have the last part of their path. */
const WITH_EVENTS = /routes\.add\('([a-z-]+)'/g;
/** A route that serves several methods or spellings names each in the OpenAPI document. */
const DOCUMENTED = /openApi\.add\('\/([^']*)', '(\w+)'/g;

/** `GET /topics/{topic}`: without a global prefix, parameters as OpenAPI writes them. */
const routeOf = (method: string, ...parts: readonly (string | undefined)[]): string => {
  const path = parts.filter((part) => part !== undefined && part !== '').join('/');
  return `${method.toUpperCase()} /${path.replaceAll(/:(\w+)/g, '{$1}')}`;
};

const ofControllers = ({ text }: Source): readonly string[] => {
  let controller: string | undefined;
  return text.split('\n').flatMap((line) => {
    const opened = CONTROLLER.exec(line);
    if (opened) controller = opened[1];
    const handler = HANDLER.exec(line);
    return handler ? [routeOf(handler[1]!, controller, handler[2])] : [];
  });
};

const onFastify = ({ text }: Source): readonly string[] =>
  [...text.matchAll(ON_FASTIFY)].map(([, method, path]) =>
    routeOf(method!, path!.replace(/^\/(v1\/)?/, '')),
  );

const withEvents = ({ text }: Source): readonly string[] =>
  [...text.matchAll(WITH_EVENTS)].map(([, name]) => routeOf('post', 'topics/:topic', name));

const documented = ({ text }: Source): readonly string[] =>
  [...text.matchAll(DOCUMENTED)].map(([, path, method]) => routeOf(method!, path));

/** The REST routes that sources declare. */
export const declaredRoutes = (sources: readonly Source[]): readonly string[] =>
  sources.flatMap((source) => [
    ...ofControllers(source),
    ...onFastify(source),
    ...withEvents(source),
    ...documented(source),
  ]);
