/** The deployment files cannot import the list of modules, so they get copies of it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { moduleNames } from '#model/module-names.js';

const CHART = 'deploy/helm/millrace';
const each = (write: (name: string) => string, separator = ''): string =>
  moduleNames.map(write).join(separator);

/** The first module's service has the anchor that the others merge. */
const services = moduleNames
  .slice(1)
  .map(
    (name) =>
      `  ${name}:\n    <<: *module\n    environment: { <<: *settings, MILLRACE_MODULES: ${name} }\n`,
  )
  .join('');

describe.each([
  ['services', 'docker-compose.yml', /(?: {2}\w+:\n {4}<<: \*module\n.+\n)+/g, services],
  [
    "gateway's dependencies",
    'docker-compose.yml',
    /^ {6}access: \{ condition.+\n(?: {6}.+\n)*/gm,
    each((name) => `      ${name}: { condition: service_healthy }\n`),
  ],
  ['routes', `${CHART}/gateway.conf`, /\(access\|[\w|]+\)/g, `(${moduleNames.join('|')})`],
  [
    'modules',
    `${CHART}/values.yaml`,
    /(?<=^modules:\n)(?: .+\n)+/gm,
    each((name) => `  ${name}: {}\n`),
  ],
  [
    'required modules',
    `${CHART}/values.schema.json`,
    /"access",[^\]]+"/g,
    each((name) => `"${name}"`, ',\n        '),
  ],
  [
    'allowed modules',
    `${CHART}/values.schema.json`,
    /"access": [^]+definitions\/module" \}/g,
    each((name) => `"${name}": { "$ref": "#/definitions/module" }`, ',\n        '),
  ],
])('the %s in %s', (_, file, place, list) => {
  it('follow the list of modules; `npm run generate` updates them', () => {
    const path = join(import.meta.dirname, '../..', file);
    const generated = readFileSync(path, 'utf8').replaceAll(place, () => list);
    if (process.env['UPDATE_SNAPSHOT']) writeFileSync(path, generated);
    expect(generated).toContain(list);
    expect(readFileSync(path, 'utf8')).toBe(generated);
  });
});
