/**
 * `node scripts/build.mjs [TARGET…]` builds those targets of build/targets.mjs that are out of date.
 * By default these are the modules, which `node dist/main.js` needs. Any number of builds may run at
 * once, also beside a running Millrace.
 */
import { rm } from 'node:fs/promises';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { replaceFile } from './build/replace-file.mjs';
import {
  inputsOf,
  isUpToDate,
  lastBuild,
  MODULES,
  recordPath,
  root,
  TARGETS,
} from './build/targets.mjs';

const record = (name, facts) => replaceFile(recordPath(name), JSON.stringify(facts));

/**
 * A builder returns the target's files in the order of their publication, as groups of
 * `[path, content]`. A file without content stays as it is. So a failed build changes nothing.
 */
async function build(name) {
  const target = TARGETS[name];
  const [last, inputs] = [lastBuild(name), inputsOf(name)];
  for (const needed of target.needs ?? []) await bringUpToDate(needed);
  const began = performance.now();
  const builder = await import(`./build/${target.builder}.mjs`);
  const groups = await builder.build({ ...target, name, inputs, lastInputs: last.inputs });
  // A source has changed meanwhile, and another build may already have published the result.
  if (!isDeepStrictEqual(inputs, inputsOf(name))) return;

  await record(name, { outputs: last.outputs });
  const outputs = {};
  const store = async ([file, content]) => {
    const path = join(target.output, file);
    outputs[path] = content === undefined ? last.outputs[path] : Buffer.byteLength(content);
    if (content !== undefined) await replaceFile(join(root, path), content);
  };
  for (const files of groups) await Promise.all(files.map(store));
  for (const path of Object.keys(last.outputs))
    if (!(path in outputs)) await rm(join(root, path), { force: true });
  await record(name, { inputs, outputs });
  console.log(`Built ${name} in ${((performance.now() - began) / 1000).toFixed(1)} s`);
}

async function bringUpToDate(name) {
  while (!isUpToDate(name)) await build(name);
}

const names = process.argv.length > 2 ? process.argv.slice(2) : MODULES;
if (!names.every((name) => Object.hasOwn(TARGETS, name))) {
  console.error(`The targets are ${Object.keys(TARGETS).join(', ')}.`);
  process.exit(2);
}
if (process.channel) {
  // A build in the background ends with the Millrace that started it, even after a `kill -9`.
  process.once('disconnect', () => process.exit(1));
  process.channel.unref();
  if (names.includes('bundle')) setPriority(constants.priority.PRIORITY_LOW);
}
if (process.connected === false) process.exit(1);
for (const name of names)
  await bringUpToDate(name).catch((error) => {
    console.error(`The target ${name} was not built. ${error.message}`);
    process.exit(1);
  });
