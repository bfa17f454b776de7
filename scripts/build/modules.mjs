/** Compiles src/ file by file, with the compiler and options of `nest build`. It checks no types. */
import swc from '@swc/core';
import { basename, dirname, join, relative } from 'node:path';
import { root } from './targets.mjs';

const isSource = (path) => /(?<!\.d)\.ts$/.test(path);

/** Leaves the outputs of unchanged sources alone, unless the compiler or its options have changed. */
export async function build({ folder, output, inputs, lastInputs }) {
  const paths = Object.keys(inputs);
  const hasChanged = (path) => inputs[path] !== lastInputs[path];
  const isAllNew = paths.some((path) => !isSource(path) && hasChanged(path));
  const compile = async (path) => {
    const file = relative(join(folder, 'src'), path).replace(/\.ts$/, '.js');
    if (!isAllNew && !hasChanged(path)) return [[file], [`${file}.map`]];
    const { code, map } = await swc.transformFile(join(root, path), {
      cwd: root,
      configFile: join(root, '.swcrc'),
      swcrc: false,
      sourceFileName: relative(dirname(join(output, file)), path),
    });
    return [
      [file, `${code}\n//# sourceMappingURL=${basename(file)}.map\n`],
      [`${file}.map`, map],
    ];
  };
  return [(await Promise.all(paths.filter(isSource).map(compile))).flat()];
}
