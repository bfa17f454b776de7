/** Holds what Millrace answers, and what it accepts, against the OpenAPI document that it serves. */
import { Ajv, type ValidateFunction } from 'ajv';
import addFormats from 'ajv-formats';

type Schema = Readonly<Record<string, unknown>>;

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

/** An OpenAPI 3.1 document, as far as it is looked at. */
export interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: object;
}

/** A call and its answer. */
export interface Exchange {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  /** Undefined: none, or not JSON. */
  readonly sent: unknown;
  readonly status: number;
  readonly contentType: string;
  readonly received: unknown;
}

const DOCUMENT = 'openapi';
const mediaTypeOf = (contentType: string): string => contentType.split(';')[0]!.trim();

/** Makes the references of a schema point into the whole document. */
function toJsonSchema(node: unknown): unknown {
  if (Array.isArray(node)) return node.map(toJsonSchema);
  if (typeof node !== 'object' || node === null) return node;
  return Object.fromEntries(
    Object.entries(node).map(([name, value]) => [
      name,
      name === '$ref' ? `${DOCUMENT}${String(value)}` : toJsonSchema(value),
    ]),
  );
}

const patternOf = (path: string): RegExp =>
  new RegExp(`^${path.replaceAll('.', String.raw`\.`).replaceAll(/\{[^}]+\}/g, '[^/]+')}$`);

/** What the document promises, as checks of single exchanges. */
export class OpenApiContract {
  /** A check runs only a few times, so these options make it quick to compile, not quick to run. */
  private readonly ajv = new Ajv({
    strict: false,
    allErrors: true,
    inlineRefs: false,
    code: { optimize: false },
  });
  private readonly checks = new Map<Schema, ValidateFunction>();
  private readonly operations: readonly {
    readonly method: string;
    readonly pattern: RegExp;
    readonly operation: Operation;
  }[];

  constructor(document: OpenApi) {
    addFormats.default(this.ajv);
    this.ajv.addSchema({ components: toJsonSchema(document.components) }, DOCUMENT);
    this.operations = Object.entries(document.paths)
      // Fixed words go before parameters.
      .toSorted(([one], [other]) => one.split('{').length - other.split('{').length)
      .flatMap(([path, item]) =>
        Object.entries(item).map(([method, operation]) => ({
          method: method.toUpperCase(),
          pattern: patternOf(path),
          operation,
        })),
      );
  }

  /** What the exchange does that the document does not say; empty when there is nothing. */
  faults(exchange: Exchange): readonly string[] {
    const path = exchange.path.split('?')[0]!;
    const found = this.operations.find(
      ({ method, pattern }) => method === exchange.method && pattern.test(path),
    );
    if (found === undefined) return [];
    const { requestBody, responses } = found.operation;
    const answer = responses[exchange.status] ?? responses['default'];
    const answered = this.mismatch(answer, exchange.contentType, exchange.received);
    const isAccepted = exchange.status < 300 && exchange.sent !== undefined;
    const accepted = isAccepted
      ? this.mismatch(requestBody, 'application/json', exchange.sent)
      : undefined;
    const name = `${exchange.method} ${path} ${exchange.status}`;
    return [
      ...(answered === undefined ? [] : [`${name} answers what OpenAPI does not say: ${answered}`]),
      ...(accepted === undefined ? [] : [`${name} accepts what OpenAPI does not say: ${accepted}`]),
    ];
  }

  private mismatch(body: Body | undefined, contentType: string, value: unknown) {
    if (!contentType.includes('json')) return undefined;
    const schema = body?.content?.[mediaTypeOf(contentType)]?.schema;
    if (schema === undefined) return `there is no schema for ${contentType}`;
    return this.violation(schema, value);
  }

  /** Says how a value violates a schema of the document; undefined if it matches. */
  violation(schema: Schema, value: unknown): string | undefined {
    let check = this.checks.get(schema);
    if (check === undefined) {
      check = this.ajv.compile(toJsonSchema(schema) as Schema);
      this.checks.set(schema, check);
    }
    return check(value) ? undefined : this.ajv.errorsText(check.errors, { dataVar: 'body' });
  }
}
