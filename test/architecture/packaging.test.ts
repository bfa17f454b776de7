import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parse } from 'yaml';

import { interpolate, variablesIn } from './support/packaging/compose-file.js';
import { isIgnored } from './support/packaging/docker-ignore.js';
import { parseDockerfile } from './support/packaging/dockerfile.js';
import { packagingFaults, type Packaging } from './support/packaging/packaging-faults.js';
import { readProjectFacts } from './support/packaging/project-facts.js';
import { violations } from './support/packaging/violations.js';

const root = resolve(import.meta.dirname, '../..');
const project = readProjectFacts(root);

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const packaging: Packaging = {
  Dockerfile: read('Dockerfile'),
  '.dockerignore': read('.dockerignore'),
  'docker-compose.yml': read('docker-compose.yml'),
  'docs/reference/deployment.md': read('docs/reference/deployment.md'),
};

/** The packaging with one text of one file replaced, wherever it stands. */
function changed(path: keyof Packaging, from: string, to: string): Packaging {
  const text = packaging[path];
  if (!text.includes(from)) throw new Error(`${path} does not have: ${from}`);
  return { ...packaging, [path]: text.replaceAll(from, to) };
}

describe('the packaging', () => {
  it('is held against facts that were found', () => {
    expect(project.files).toContain('src/main.ts');
    expect([...project.variables]).toEqual(
      expect.arrayContaining(['DATABASE_URL', 'KAFKA_BROKERS', 'MILLRACE_HTTP_HOST']),
    );
    expect([...project.probes].sort()).toEqual(['/livez', '/readyz']);
    expect(project.drainLimitSeconds).toBeGreaterThan(0);
  });

  it('fits the project, and its parts fit each other', () => {
    expect(packagingFaults(packaging, project)).toEqual([]);
  });

  it.each([
    'operations/backup',
    'operations/docker-compose',
    'reference/recovery',
    'operations/encryption-key',
    'reference/encryption',
    'kafka/own-cluster',
    'kafka/permissions',
    'reference/kafka-cluster',
    'operations/migrate',
    'operations/production',
    'operations/sizing',
    'reference/capacity',
  ])('has each setting that docs/%s.md names', (page) => {
    const named = read(`docs/${page}.md`).match(/\bMILLRACE_[A-Z_]+/g)!;
    expect(named.filter((name) => !project.variables.has(name))).toEqual([]);
  });

  it('lets the single Kafka sync each write, because no other broker has a copy', () => {
    const { kafka } = parse(packaging['docker-compose.yml']).services;
    expect(kafka.environment).toMatchObject({ KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '1' });
  });

  it('gives the containers no address, port or directory from a .env for npm start', () => {
    const compose = packaging['docker-compose.yml'];
    const asked = variablesIn(compose);
    expect(asked).toContain('MILLRACE_LOG_LEVEL');
    // Browsers use the first two. Without the third, webhooks would silently avoid the proxy.
    expect(asked.filter((name) => /^KAFKA_|_(?:URL|HOST|PORT|DIR|MODULES)$/.test(name))).toEqual([
      'MILLRACE_PORTAL_URL',
      'MILLRACE_CONSOLE_URL',
      'MILLRACE_WEBHOOK_PROXY_URL',
      'SCHEMA_REGISTRY_URL',
    ]);
    expect(compose).not.toContain('env_file');
  });

  it.each(violations)('is turned red: in %s, %s', (path, fault, from, to) => {
    expect(packagingFaults(changed(path, from, to), project).join('\n')).toContain(fault);
  });

  it('is turned red by a source that is gone', () => {
    const files = project.files.filter((path) => path !== '.swcrc');
    expect(packagingFaults(packaging, { ...project, files })).toContain(
      'COPY .swcrc: there is no such file or folder',
    );
  });

  it('is turned red by a script that is gone', () => {
    const files = project.files.filter((path) => path !== 'scripts/server-package.mjs');
    expect(packagingFaults(packaging, { ...project, files })).toContain(
      'RUN node scripts/server-package.mjs: there is no such script',
    );
  });

  it('is turned red when draining may take longer than before', () => {
    const slower = { ...project, drainLimitSeconds: 30 };
    expect(packagingFaults(packaging, slower).join('\n')).toContain('of draining are over');
  });

  it('does not start without a password for Postgres', () => {
    const text = packaging['docker-compose.yml'];
    expect(() => interpolate(text, {})).toThrow('set POSTGRES_PASSWORD');
    expect(() => interpolate(text, { POSTGRES_PASSWORD: '' })).toThrow('set POSTGRES_PASSWORD');
  });
});

describe('the reader of Dockerfiles', () => {
  it('joins lines, leaves comments out and tells flags from text', () => {
    const text = 'FROM a AS b\nRUN x \\\n  # why\n  && y\ncopy --from=b --chown=1:1 c d\nFROM b\n';
    expect(parseDockerfile(text)).toEqual([
      {
        name: 'b',
        base: 'a',
        instructions: [
          { keyword: 'RUN', flags: {}, text: 'x && y' },
          { keyword: 'COPY', flags: { from: 'b', chown: '1:1' }, text: 'c d' },
        ],
      },
      { name: undefined, base: 'b', instructions: [] },
    ]);
  });

  it.each([
    ['FROM a\nRUNN x', 'not a Dockerfile'],
    ['RUN x\nFROM a', 'before any FROM'],
  ])('refuses what is none: %j', (text, reason) => {
    expect(() => parseDockerfile(text)).toThrow(reason);
  });
});

describe('the reader of .dockerignore', () => {
  it.each([
    ['*\n!src', 'src/a/b.ts', false],
    ['*\n!src', 'test/a.ts', true],
    ['*\n!src\nsrc/**/*.spec.ts', 'src/a.spec.ts', true],
    ['*\n!src\nsrc/**/*.spec.ts', 'src/a/b.spec.ts', true],
    ['src/**/testing', 'src/a/testing/b.ts', true],
    ['# src\n/dist/', 'dist/main.js', true],
    ['a?c.txt', 'abc.txt', true],
    ['*.txt', 'a/b.txt', false],
    ['**/b.txt', 'a/b.txt', true],
    ['!a\na', 'a', true],
  ])('decides as Docker does: %j, %s', (patterns, path, ignored) => {
    expect(isIgnored(patterns, path)).toBe(ignored);
  });
});
