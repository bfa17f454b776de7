import { isJsonObject } from '#lib/json/json-object.js';

type Node = Readonly<Record<string, unknown>>;

/** Copies JSON, and changes each object after its members. */
function rewrite<T>(node: T, change: (node: Node) => Node): T {
  if (Array.isArray(node)) return node.map((item: unknown) => rewrite(item, change)) as T;
  if (!isJsonObject(node)) return node;
  const members = Object.entries(node).map(([name, value]) => [name, rewrite(value, change)]);
  return change(Object.fromEntries(members) as Node) as T;
}

/**
 * Converts JSON Schema's `type: […, 'null']` to `nullable`, at any depth. The decorators of
 * @nestjs/swagger need that: they read a list of types as the type of a list. For OpenAPI 3.1, the
 * library converts it back.
 */
export const withNullable = <T>(root: T): T =>
  rewrite(root, (node) => {
    const { type } = node;
    return Array.isArray(type) && type[1] === 'null'
      ? { ...node, type: type[0], nullable: true }
      : node;
  });

const NULL = { type: 'null' };

/**
 * Replaces each object schema that has a `title` by a reference.
 * @param schemas receives the schemas, by title
 */
export const withReferences = <T>(root: T, schemas: Record<string, object>): T =>
  rewrite(root, (node) => {
    const { title, description, type, ...schema } = node;
    if (typeof title !== 'string' || !('properties' in schema)) return node;
    schemas[title] = { type: 'object', ...schema };
    const reference = { $ref: `#/components/schemas/${title}` };
    return { description, ...(Array.isArray(type) ? { oneOf: [reference, NULL] } : reference) };
  });
