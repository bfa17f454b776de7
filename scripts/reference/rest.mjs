import { readDocument } from '../openapi-document.mjs';
import { describe, fieldTable, typeOf } from './json-schema.mjs';
import { anchorOf, blocks, code, fenced, prose, table } from './markdown.mjs';

const LEGEND =
  'Part of the [REST API](../rest.md). `?` marks an optional field or parameter. Where an object has several forms, they are numbered.';

/** A body's media types and fields. */
const contentOf = (content = {}) =>
  Object.entries(content).flatMap(([media, { schema = {} }]) => [
    `${code(media)}: ${typeOf(schema)}. ${describe(schema)}`.trim(),
    fieldTable(schema),
  ]);

function requestOf({ description, content }) {
  const example = content['application/json']?.example;
  return blocks(
    `**Request body** ${prose(description)}`.trim(),
    contentOf(content),
    example && fenced('json', JSON.stringify(example, null, 2)),
  );
}

const sectionOf = ({
  summary,
  route,
  description,
  parameters,
  requestBody,
  responses,
  'x-narrow-scope': scope,
}) =>
  blocks(
    `## ${summary}`,
    code(route),
    prose(description),
    scope && `A key with the scope ${code(scope)} may also call it.`,
    table(
      ['Parameter', 'In', 'Type', 'Description'],
      parameters
        .filter((each) => each.in !== 'path' || each.description)
        .map((each) => [
          code(each.name + (each.required ? '' : '?')),
          each.in,
          typeOf(each.schema),
          describe({ ...each.schema, ...each }),
        ]),
    ),
    requestBody && requestOf(requestBody),
    Object.entries(responses)
      .filter(([status]) => status !== 'default')
      .map(([status, response]) =>
        blocks(
          `**Response ${status}** ${prose(response.description)}`.trim(),
          contentOf(response.content),
        ),
      ),
  );

/** The routes under their last tag, which is the route's own if its controller has one too. */
function routesByTag(paths) {
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      ...operation,
      route: `${method.toUpperCase()} ${path}`,
      tag: operation.tags.at(-1),
    })),
  );
  const tags = [...new Set(routes.map(({ tag }) => tag))].toSorted();
  return tags.map((tag) => [tag, routes.filter((route) => route.tag === tag)]);
}

const indexOf = (groups) =>
  blocks(
    '# REST API reference',
    'Every HTTP route, from the OpenAPI document that a running Millrace serves at `/openapi.json`. Send your [API key](../operations/api-keys.md) as `Authorization: Bearer KEY`. A failed request returns a [Problem](rest/objects.md#problem) with an [error code](errors.md).',
    groups.flatMap(([tag, routes]) => [
      `## ${tag}`,
      table(
        ['Route', 'Purpose'],
        routes.map(({ route, summary }) => [
          code(route),
          `[${summary}](rest/${tag}.md#${anchorOf(summary)})`,
        ]),
      ),
    ]),
  );

const objectsOf = (schemas) =>
  blocks(
    '# REST API: objects',
    LEGEND,
    Object.keys(schemas)
      .toSorted()
      .flatMap((name) => [`## ${name}`, describe(schemas[name]), fieldTable(schemas[name])]),
  );

/** An index of the routes, a page for each tag, and one for the named objects. */
export async function restPages() {
  const { paths, components } = await readDocument();
  const groups = routesByTag(paths);
  const pages = { 'rest.md': indexOf(groups), 'rest/objects.md': objectsOf(components.schemas) };
  for (const [tag, routes] of groups)
    pages[`rest/${tag}.md`] = blocks(`# REST API: ${tag}`, LEGEND, routes.map(sectionOf));
  return pages;
}
