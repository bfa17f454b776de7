import { OpenApiContract, type OpenApi } from '../../support/openapi-contract.js';

interface Illustrated {
  readonly schema: Readonly<Record<string, unknown>>;
  readonly example?: unknown;
}

interface Body {
  readonly content?: Readonly<Record<string, Illustrated>>;
}

interface Operation {
  readonly summary?: string;
  readonly description?: string;
  readonly parameters?: readonly (Illustrated & { readonly in: string })[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

/** Closes the schemas of objects, so an example cannot have a field that does not exist. */
const closed = (_: string, node: unknown): unknown =>
  typeof node === 'object' && node !== null && 'properties' in node
    ? { additionalProperties: false, ...node }
    : node;

function partsOf({ parameters = [], requestBody, responses }: Operation): readonly Illustrated[] {
  const successes = Object.keys(responses).filter((status) => status.startsWith('2'));
  const bodies = [requestBody, ...successes.map((status) => responses[status])];
  return [
    ...parameters.filter((parameter) => parameter.in === 'path'),
    ...bodies.flatMap((body) => Object.values(body?.content ?? {})),
  ];
}

/** Finds missing texts, and bodies and path parameters without an example that fits the schema. */
export function explanationFaults(served: object): readonly string[] {
  const document = JSON.parse(JSON.stringify(served), closed) as OpenApi;
  const contract = new OpenApiContract(document);
  const faultsOf = (operation: Operation): readonly string[] => [
    ...(operation.summary && operation.description ? [] : ['no text']),
    // Only an operation that returns no content may have nothing to show.
    ...(partsOf(operation).length > 0 || '204' in operation.responses ? [] : ['no example']),
    ...partsOf(operation).flatMap(({ schema, example }) =>
      example === undefined ? 'no example' : (contract.violation(schema, example) ?? []),
    ),
  ];
  return Object.entries(document.paths).flatMap(([path, item]) =>
    Object.entries(item).flatMap(([method, operation]) =>
      faultsOf(operation as Operation).map((fault) => `${method} ${path}: ${fault}`),
    ),
  );
}
