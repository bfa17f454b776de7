import { ApiExtension, ApiOperation } from '@nestjs/swagger';

import type { OpenApiOperation } from './openapi-registry.js';

/** Example bodies of a route. */
interface Examples {
  /** The body of a request. */
  readonly request?: unknown;
  /** The body of a successful response. */
  readonly response?: unknown;
  /** Bodies that differ from those two, by media type or by status. */
  readonly variants?: Readonly<Record<string, unknown>>;
}

/** The text and the examples of a route. */
export interface Explanation extends Examples {
  readonly summary: string;
  readonly description: string;
  /** Empty: the route needs no key. */
  readonly security?: [];
}

/** An operation whose examples are not yet beside their schemas. */
export type ExplainedOperation = OpenApiOperation & {
  readonly 'x-examples'?: Examples;
  readonly 'x-path-examples'?: Readonly<Record<string, unknown>>;
};

/** The fields that an explanation adds to an operation. Spread them into that of a raw route. */
export const explanation = ({ request, response, variants, ...text }: Explanation) => ({
  ...text,
  'x-examples': { request, response, variants },
});

/** Gives a route its text and examples in /openapi.json. */
export const Explain = (route: Explanation): MethodDecorator => ApiOperation(explanation(route));

/** Gives the path parameters of a controller's routes their examples, by name. */
export const PathExamples = (values: Readonly<Record<string, string | number>>): ClassDecorator =>
  ApiExtension('x-path-examples', values);

type Body = OpenApiOperation['requestBody'] | OpenApiOperation['responses'][string];

/** Returns a copy of an operation in which each body and path parameter has its example. */
export function illustrated(explained: ExplainedOperation): OpenApiOperation {
  const { 'x-examples': examples = {}, 'x-path-examples': values = {}, ...rest } = explained;
  const { request, response, variants = {} } = examples;
  // Operations share objects, and structuredClone would keep them shared.
  const operation = JSON.parse(JSON.stringify(rest)) as OpenApiOperation;
  const illustrate = (body: Body, example: unknown): void => {
    if (body === undefined || '$ref' in body) return;
    for (const [type, media] of Object.entries(body.content ?? {}))
      media.example = variants[type] ?? example;
  };
  illustrate(operation.requestBody, request);
  for (const [status, body] of Object.entries(operation.responses))
    if (status.startsWith('2')) illustrate(body, variants[status] ?? response);
  for (const parameter of operation.parameters ?? [])
    if ('in' in parameter && parameter.in === 'path') parameter.example ??= values[parameter.name];
  return operation;
}
