/** The API of the client and of the Nest package, from their types and docstrings. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { compact, relink } from './compact.mjs';
import { blocks } from './markdown.mjs';
import { inTemporaryFolder, ROOT } from './sources.mjs';

const PACKAGES = {
  client: {
    title: 'Node client API reference',
    guide:
      'For an introduction, read [the Node client](../getting-started/node-client.md). [The Node client reference](node.md) covers runtimes, retries, the management methods and error codes. [QueueBody](rest/objects.md#queuebody) lists the settings of a queue.',
  },
  nest: {
    title: 'NestJS API reference',
    guide:
      'For an introduction, read [the NestJS setup](../nestjs/setup.md). Handles and messages are those of [the client](client.md).',
  },
};

const OPTIONS = {
  router: 'module',
  readme: 'none',
  logLevel: 'Warn',
  // `npm run typecheck` does that, and much faster.
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  excludeProtected: true,
  excludeInternal: true,
  externalPattern: ['**/node_modules/**', '**/*.generated.ts'],
  groupOrder: ['Classes', 'Functions', 'Constructors', 'Properties', 'Methods', '*'],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  hidePageTitle: true,
  useCodeBlocks: true,
  expandObjects: true,
  expandParameters: true,
  parametersFormat: 'table',
  propertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: {
    hideInherited: true,
    hideModifiers: true,
    hideOverrides: true,
    hideSources: true,
  },
};

/**
 * The compiler resolves aliases of OpenAPI types, to a list of all routes or to an object whose
 * fields are excluded. Show those as the source writes them.
 */
function keepTypeNames(signature, declaration, asWritten) {
  if (declaration?.type && String(signature.type).includes('{}'))
    signature.type = asWritten(declaration.type);
  for (const [index, parameter] of (signature.typeParameters ?? []).entries()) {
    const constraint = declaration?.typeParameters?.[index]?.constraint;
    if (constraint) parameter.type = asWritten(constraint);
  }
}

/** TypeDoc's Markdown for each entry point, under the name that users import. */
async function entryPointsOf(name, out) {
  // Imported late, because the other parts work without the packages of site/.
  const { Application, markdownPlugin, UnknownType } = await import('../../site/typedoc.mjs');
  const tsconfig = join(ROOT, 'packages', name, 'tsconfig.build.json');
  const entryPoints = JSON.parse(readFileSync(tsconfig, 'utf8')).include.map((file) =>
    join(tsconfig, '..', file),
  );
  const app = await Application.bootstrapWithPlugins({
    ...OPTIONS,
    plugin: [markdownPlugin],
    tsconfig,
    entryPoints,
    out,
  });
  app.converter.on('createSignature', (_context, signature, declaration) =>
    keepTypeNames(signature, declaration, (node) => new UnknownType(node.getText())),
  );
  const project = await app.convert();
  if (project) await app.generateOutputs(project);
  if (app.logger.hasErrors()) throw new Error(`TypeDoc failed for packages/${name}.`);
  return entryPoints
    .map((file) => basename(file, '.ts'))
    .map((entry) => ({
      specifier: `@millrace/${name}/${entry}`.replace('/index', ''),
      markdown: readFileSync(join(out, `${entry}.md`), 'utf8'),
    }));
}

/** The page of a package, with a section for each entry point. */
export async function packagePage(name) {
  const entries = await inTemporaryFolder((folder) => entryPointsOf(name, folder));
  return relink(
    blocks(
      `# ${PACKAGES[name].title}`,
      PACKAGES[name].guide,
      entries.flatMap(({ specifier, markdown }) => [`## ${specifier}`, compact(markdown)]),
    ),
  );
}
