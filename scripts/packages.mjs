/**
 * `npm run packages [-- FOLDER]` writes the tarballs of Millrace itself, the client, the command
 * line, the package for Nest and the broker to FOLDER, by default tarballs/.
 */
import { execFileSync, execSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { lastBuild, root } from './build/targets.mjs';
import { declare } from './declarations.mjs';
import { licensesOf } from './licenses.mjs';
import { buildPackages } from './ready-to-run.mjs';

/** Copies only the outputs of the last build, so that no other file gets into a tarball. */
function assemble(name, folder) {
  const source = join(root, 'packages', name);
  const built = Object.keys(lastBuild(name).outputs).map((path) =>
    relative(source, join(root, path)),
  );
  for (const file of ['package.json', 'README.md', 'bin', ...built])
    if (existsSync(join(source, file)))
      cpSync(join(source, file), join(folder, file), { recursive: true });
  cpSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
}

const { positionals } = parseArgs({ allowPositionals: true });
const destination = resolve(positionals[0] ?? join(root, 'tarballs'));
await buildPackages();
const stage = mkdtempSync(join(tmpdir(), 'millrace-packages-'));
try {
  for (const name of ['client', 'cli', 'nest']) assemble(name, join(stage, name));
  for (const name of ['client', 'nest']) declare(name, join(stage, name));
  writeFileSync(join(stage, 'cli/dist/THIRD-PARTY-LICENSES'), licensesOf(['cli']));
  const builders = {
    broker: ['packages/broker/build.mjs'],
    server: ['scripts/server-package.mjs', '--with-kit'],
  };
  for (const [name, [program, ...flags]] of Object.entries(builders))
    execFileSync(process.execPath, [join(root, program), join(stage, name), ...flags], {
      stdio: 'inherit',
    });
  declare('testing', join(stage, 'server/packages/testing'));
  const pack = 'npm pack --ignore-scripts --json ./server ./client ./cli ./nest ./broker';
  for (const { filename } of Object.values(JSON.parse(execSync(pack, { cwd: stage })))) {
    cpSync(join(stage, filename), join(destination, filename));
    console.log(join(destination, filename));
  }
} finally {
  rmSync(stage, { recursive: true, force: true });
}
