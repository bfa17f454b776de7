/** Makes the type declarations of a package. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import ts from 'typescript';
import { root } from './build/targets.mjs';

function fail(diagnostics) {
  const host = { ...ts.sys, getCanonicalFileName: (path) => path, getNewLine: () => '\n' };
  throw new Error(ts.formatDiagnostics(diagnostics, host));
}

/**
 * The declarations of the entry points and of all files that they name, directly or not, by path.
 * @param config the path of a tsconfig file that includes only the entry points
 * @param rewrite changes the text of each declaration before its imports are followed
 * @throws if a declaration cannot be made. Only `npm run typecheck` finds other type errors.
 */
export function declarations(config, rewrite = (_path, text) => text) {
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: (fault) => fail([fault]) };
  const parsed = ts.getParsedCommandLineOfConfigFile(config, { noCheck: true }, host);
  const { rootDir, outDir } = parsed.options;
  const program = ts.createProgram({
    rootNames: parsed.fileNames,
    options: parsed.options,
    host: Object.assign(ts.createCompilerHost(parsed.options), {
      // As in tsc. The declarations keep their comments.
      jsDocParsingMode: ts.JSDocParsingMode.ParseForTypeErrors,
    }),
  });
  const faults = [
    ...parsed.errors,
    ...program.getOptionsDiagnostics(),
    ...program.getSyntacticDiagnostics(),
  ];
  if (faults.length > 0) fail(faults);

  const needed = new Map();
  const add = (path) => {
    if (needed.has(path)) return;
    const name = join(rootDir, relative(outDir, path)).replace(/\.d\.ts$/, '.ts');
    const source = program.getSourceFile(name);
    if (source === undefined) throw new Error(`A declaration imports ${name}, which is missing.`);
    const { diagnostics } = program.emit(source, (_, text) =>
      needed.set(path, rewrite(path, text)),
    );
    if (diagnostics.length > 0) fail(diagnostics);
    for (const { fileName } of ts.preProcessFile(needed.get(path)).importedFiles)
      if (fileName.startsWith('.')) add(join(dirname(path), fileName.replace(/\.js$/, '.d.ts')));
  };
  for (const entry of parsed.fileNames)
    add(resolve(ts.getOutputFileNames(parsed, entry, false)[0]));
  return needed;
}

/**
 * Writes the declarations of packages/NAME into a package's folder. They exist once, as CommonJS,
 * which both kinds of modules may import.
 */
export function declare(name, folder) {
  const write = (path, text) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  const source = join(root, 'packages', name);
  const config = join(source, 'tsconfig.build.json');
  for (const [path, text] of declarations(config)) write(relative(source, path), text);
  write('dist/types/package.json', '{ "type": "commonjs" }\n');
  for (const path of ts.readConfigFile(config, ts.sys.readFile).config.include) {
    const entry = basename(path, '.ts');
    for (const extension of ['d.ts', 'd.cts'])
      write(`dist/${entry}.${extension}`, `export * from './types/${name}/src/${entry}.js';\n`);
  }
}
