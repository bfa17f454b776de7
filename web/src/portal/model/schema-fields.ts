/** A member of a payload, as its JSON Schema describes it. */
export interface SchemaField {
  /** Such as `lines[].price`. */
  readonly path: string;
  readonly type: string;
  readonly required: boolean;
  readonly description: string;
  /** The allowed values, as JSON. */
  readonly values: readonly string[];
}

type Node = Readonly<Record<string, unknown>>;

/** References can multiply a small schema without end. */
export const MAX_FIELDS = 200;
const MAX_DEPTH = 6;

const nodeOf = (value: unknown): Node =>
  typeof value === 'object' && value !== null ? (value as Node) : {};
const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** Follows a `$ref` that is a JSON Pointer into the same schema. */
function resolve(root: unknown, value: unknown): Node {
  const node = nodeOf(value);
  const { $ref } = node;
  if (typeof $ref !== 'string' || !/^#(?:\/|$)/.test($ref)) return node;
  const names = $ref.split('/').slice(1);
  const target = names.reduce<unknown>(
    (inner, name) => nodeOf(inner)[name.replaceAll('~1', '/').replaceAll('~0', '~')],
    root,
  );
  return { ...nodeOf(target), ...node };
}

function typeOf(root: unknown, node: Node): string {
  const choices = listOf(node['anyOf'] ?? node['oneOf']).map((each) => resolve(root, each));
  const types = [node, ...choices].flatMap(({ type }) => type ?? []);
  const name = [...new Set(types)].join(' or ');
  return typeof node['format'] === 'string' ? `${name} (${node['format']})` : name;
}

/** The fields of a schema, each before its members. It is a summary: it ignores most keywords. */
export function schemaFields(root: unknown): SchemaField[] {
  const fields: SchemaField[] = [];
  function visit(node: Node, path: string, parents: readonly unknown[]): void {
    const inside = node['properties'] ?? node['items'];
    if (!inside || parents.includes(inside) || parents.length >= MAX_DEPTH) return;
    const next = [...parents, inside];
    if (!node['properties']) return visit(resolve(root, inside), `${path}[]`, next);
    for (const [name, value] of Object.entries(nodeOf(inside))) {
      if (fields.length === MAX_FIELDS) return;
      const member = resolve(root, value);
      const values = 'const' in member ? [member['const']] : listOf(member['enum']);
      const field: SchemaField = {
        path: path ? `${path}.${name}` : name,
        type: typeOf(root, member),
        required: listOf(node['required']).includes(name),
        description: typeof member['description'] === 'string' ? member['description'] : '',
        values: values.map((each) => JSON.stringify(each)),
      };
      fields.push(field);
      visit(member, field.path, next);
    }
  }
  visit(resolve(root, root), '', []);
  return fields;
}
