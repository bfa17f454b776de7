import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';

import { loadSettings } from '#lib/config/load-settings.js';
import { FORMAT } from '#lib/database/format-mark.js';
import { moduleNames } from '#model/module-names.js';
import { readPages } from '../docs/support/blocks.js';
import { environmentWith, hasPython, npmPackages } from '../kafka/cached-tools.mjs';
import { readProjectFacts } from './support/packaging/project-facts.js';

const root = resolve(import.meta.dirname, '../..');
const CHART = join(root, 'deploy/helm/millrace');
const read = (path: string) => parse(readFileSync(resolve(CHART, path), 'utf8'));
const hasHelm = spawnSync('helm', ['version']).status === 0;
const isPythonHere = await hasPython();

const REQUIRED = { image: { repository: 'millrace' }, settings: { KAFKA_BROKERS: 'kafka:9092' } };
const SPLIT = { ...REQUIRED, layout: 'split' };
const PAGES = ['docs/operations/kubernetes.md', 'docs/reference/deployment.md'];
/** The values of all examples on the chart's pages. */
const DOCUMENTED: object = Object.assign(
  {},
  ...readPages()
    .filter(({ path }) => PAGES.includes(path))
    .flatMap(({ blocks }) => blocks)
    .filter(({ language }) => language === 'yaml')
    .map(({ code }) => parse(code)),
);
const SECRETS: Readonly<Record<string, string>> = {
  'database-url': 'postgres://millrace:secret@postgres/millrace',
  'admin-key': `mr_${'a'.repeat(32)}`,
  'encryption-key': `${'ab'.repeat(32)},${'cd'.repeat(32)}`,
  password: 'secret',
};

const helm = (args: readonly string[], values: object, chart = CHART): string =>
  execFileSync('helm', [...args, chart, '--values', '-'], {
    input: JSON.stringify(values),
    encoding: 'utf8',
    stdio: 'pipe',
  });

/** A rendered resource. Kubernetes' schemas check its shape. */
type Resource = ReturnType<typeof parse>;

const render = (values: object, release = 'millrace'): Resource[] =>
  parseAllDocuments(helm(['template', '--namespace', 'shop', release], values)).map((document) =>
    document.toJS(),
  );

const ofKind = (resources: readonly Resource[], kind: string) =>
  resources.filter((resource) => resource.kind === kind);

const podsOf = (resources: readonly Resource[]) =>
  ofKind(resources, 'Deployment').map(({ spec }) => spec.template);

/** What Millrace makes of the environment of each of its containers. */
const settingsOf = (values: object) =>
  podsOf(render(values))
    .map(({ spec }) => spec.containers[0])
    .filter(({ name }) => name === 'millrace')
    .map(({ env }) => {
      const pairs = env.map(({ name, value, valueFrom }: Resource) => [
        name,
        value ?? SECRETS[valueFrom.secretKeyRef.key],
      ]);
      return loadSettings(Object.fromEntries(pairs), moduleNames);
    });

describe("the Helm chart's files", () => {
  it('name each module', () => {
    expect(Object.keys(read('values.yaml').modules)).toEqual(moduleNames);
    expect(read('values.schema.json').properties.modules.required).toEqual(moduleNames);
  });

  it("have Millrace's version", () => {
    const { version } = read(join(root, 'package.json'));
    expect(read('Chart.yaml')).toMatchObject({ version, appVersion: version });
  });
});

(hasHelm ? describe : describe.skip)('the Helm chart, with the program helm', () => {
  it.each([REQUIRED, DOCUMENTED])('passes helm lint', (values) => {
    expect(helm(['lint', '--strict'], values)).toContain('0 chart(s) failed');
  });

  it.each([
    ['whole', REQUIRED, [moduleNames]],
    ['split', DOCUMENTED, moduleNames.toSorted().map((name) => [name])],
  ])('gives each process valid settings, and no embedded server: %s', (_, values, modules) => {
    const processes = settingsOf(values);
    expect(processes.map(({ settings }) => settings.modules)).toEqual(modules);
    for (const loaded of processes)
      expect(loaded).toMatchObject({
        warnings: [],
        settings: {
          http: { host: '::', port: 8080 },
          database: { url: SECRETS['database-url'] },
          kafka: { brokers: expect.any(Array) },
          keys: {
            adminKey: SECRETS['admin-key'],
            encryptionKey: expect.any(Buffer),
            acceptedKeys: [expect.any(Buffer)],
          },
        },
      });
  });

  it("applies a module's values to it alone, also large numbers, 0 and false", () => {
    const settings = { MILLRACE_DATABASE_CONNECTIONS: 2_000_000_000, KAFKA_SSL: false };
    const values = {
      ...SPLIT,
      settings: { ...SPLIT.settings, KAFKA_SSL: true },
      modules: { access: { replicas: 0, settings } },
    };
    expect(settingsOf(values).slice(0, 2)).toMatchObject([
      { settings: { database: { connections: 2_000_000_000 }, kafka: { ssl: false } } },
      { settings: { database: { connections: 24 }, kafka: { ssl: true } } },
    ]);
    const stopped = ofKind(render(values), 'Deployment').filter(({ spec }) => spec.replicas === 0);
    expect(stopped.map(({ metadata }) => metadata.name)).toEqual([`millrace-access-v${FORMAT}`]);
  });

  it('is a dependency that a parent chart switches on and off', () => {
    const parent = mkdtempSync(join(tmpdir(), 'millrace-chart-'));
    try {
      const dependencies = [
        { name: 'millrace', version: read('Chart.yaml').version, condition: 'millrace.enabled' },
      ];
      const chart = { apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies };
      writeFileSync(join(parent, 'Chart.yaml'), JSON.stringify(chart));
      cpSync(CHART, join(parent, 'charts/millrace'), { recursive: true });
      const rendered = (millrace: object) => helm(['template', 'shop'], { millrace }, parent);
      expect(rendered({ ...SPLIT, enabled: true })).toContain('shop-millrace-gateway');
      expect(rendered({ enabled: false }).trim()).toBe('');
    } finally {
      rmSync(parent, { recursive: true });
    }
  });

  it('listens on IPv6 too, unless that is switched off', () => {
    const listenOf = (values: object) => /listen .*;/.exec(helm(['template'], values))![0];
    expect(listenOf(SPLIT)).toBe('listen [::]:8080 ipv6only=off;');
    expect(listenOf({ ...SPLIT, ipv6: false })).toBe('listen 8080;');
    expect(settingsOf({ ...REQUIRED, ipv6: false })[0]!.settings.http.host).toBe('0.0.0.0');
  });

  it('adds labels to all pods, and not to the selectors, which cannot change', () => {
    const deployments = ofKind(render({ ...SPLIT, podLabels: { team: 'shop' } }), 'Deployment');
    expect(deployments).toHaveLength(moduleNames.length + 1);
    for (const { spec } of deployments) {
      expect(spec.selector.matchLabels).not.toHaveProperty('team');
      expect(spec.template.metadata.labels).toEqual({ ...spec.selector.matchLabels, team: 'shop' });
    }
  });

  it('lets a pod collect files in the spool, but not write keys beside it', () => {
    const { dataDir } = settingsOf(REQUIRED)[0]!.settings.storage;
    const [{ volumeMounts, securityContext }] = podsOf(render(REQUIRED))[0].spec.containers;
    const ofImage = /^VOLUME (.+)/m.exec(readFileSync(join(root, 'Dockerfile'), 'utf8'))![1];
    expect(volumeMounts).toEqual([
      { name: 'spool', mountPath: join(dataDir, 'spool') },
      { name: 'tmp', mountPath: '/tmp' },
    ]);
    expect(securityContext.readOnlyRootFilesystem).toBe(true);
    // A runtime makes the image's volume writable.
    expect(dataDir).not.toBe(ofImage);
  });

  it("gives a service account to Millrace's pods, and not to nginx", () => {
    const accountsIn = (resources: readonly Resource[]) =>
      new Set(
        podsOf(resources).map(
          ({ spec }) => `${spec.containers[0].name} ${spec.serviceAccountName}`,
        ),
      );
    const resources = render(DOCUMENTED);
    expect(ofKind(resources, 'ServiceAccount')).toMatchObject([
      {
        metadata: {
          name: 'millrace',
          annotations: { 'eks.amazonaws.com/role-arn': expect.any(String) },
        },
      },
    ]);
    expect(accountsIn(resources)).toEqual(new Set(['millrace millrace', 'nginx undefined']));
    const existing = render({ ...REQUIRED, serviceAccount: { name: 'mine' } });
    expect(ofKind(existing, 'ServiceAccount')).toEqual([]);
    expect(accountsIn(existing)).toEqual(new Set(['millrace mine']));
  });

  it('leaves time to drain, and probes only paths that need no key', () => {
    const { drainLimitSeconds, probes } = readProjectFacts(root);
    const least = read('values.schema.json').properties.terminationGracePeriodSeconds.minimum;
    const [{ spec }] = podsOf(render(REQUIRED));
    const [{ lifecycle, startupProbe, readinessProbe, livenessProbe }] = spec.containers;
    expect(least).toBeGreaterThan(Number(lifecycle.preStop.exec.command[1]) + drainLimitSeconds);
    expect(spec.terminationGracePeriodSeconds).toBeGreaterThanOrEqual(least);
    expect(spec.enableServiceLinks).toBe(false);
    expect(
      new Set([startupProbe, readinessProbe, livenessProbe].map(({ httpGet }) => httpGet.path)),
    ).toEqual(probes);
  });

  it.each([
    [REQUIRED, ['millrace']],
    [SPLIT, moduleNames.map((module) => `millrace-${module}`).toSorted()],
  ])('replaces the Deployments when the image has a newer format', (values, former) => {
    const namesWith = (tag: string) =>
      ofKind(render({ ...values, image: { ...values.image, tag } }), 'Deployment')
        .map(({ metadata }) => metadata.name)
        .filter((name) => name !== 'millrace-gateway');
    expect(namesWith('v0.4.0')).toEqual(former.map((name) => `${name}-v3`));
    expect(namesWith('0.5.0')).toEqual(former.map((name) => `${name}-v5`));
    expect(namesWith('')).toEqual(former.map((name) => `${name}-v${FORMAT}`));
  });

  it('gives each Deployment one Service and one budget, also under the longest name', () => {
    const resources = render(SPLIT, 'x'.repeat(53));
    const pods = podsOf(resources).map(({ metadata }) => metadata.labels);
    const services = ofKind(resources, 'Service');
    const budgets = ofKind(resources, 'PodDisruptionBudget');
    expect(pods).toHaveLength(moduleNames.length + 1);
    expect(services.map(({ spec }) => spec.selector)).toEqual(pods);
    expect(budgets.map(({ spec }) => spec.selector.matchLabels)).toEqual(pods);
    expect(services.filter(({ metadata }) => metadata.name.length > 63)).toEqual([]);
  });

  it("sends gateway.conf's routes to the modules' Services", () => {
    const resources = render({ ...SPLIT, service: { port: 80 } });
    const config: string = ofKind(resources, 'ConfigMap')[0].data['nginx.conf'];
    const routes = readFileSync(join(CHART, 'gateway.conf'), 'utf8').match(/"~.+/g);
    expect(config.match(/"~.+/g)).toEqual(routes);
    expect(config).not.toMatch(/resolver|\$module:8080/);
    const ports = ofKind(resources, 'Service').map(
      ({ metadata, spec }) => `${metadata.name}:${spec.ports[0].port}`,
    );
    for (const module of moduleNames) {
      expect(config).toContain(`upstream ${module} { server millrace-${module}:80; }`);
      expect(ports).toContain(`millrace-${module}:80`);
    }
  });

  it.each([
    [{ image: {} }, 'repository'],
    [{ settings: {} }, 'KAFKA_BROKERS'],
    [{ secrets: { MILLRACE_ENCRYPTION_KEY: null } }, 'MILLRACE_ENCRYPTION_KEY'],
    [{ replica: 3 }, 'replica'],
    [{ enabled: false }, 'only in a parent chart'],
    [{ podLabels: { 'app.kubernetes.io/name': 'mine' } }, 'sets the label'],
    [{ alertRules: 'deploy/prometheus-alerts.yml' }, '--set-file'],
    [{ layout: 'split', modules: { queue: {} } }, 'queue'],
    [{ modules: { queues: { replicas: 3 } } }, 'needs `layout: split`'],
    [{ terminationGracePeriodSeconds: 30 }, 'terminationGracePeriodSeconds'],
    [{ settings: { KAFKA_BROKERS: 'k', MILLRACE_HTTP_PORT: 80 } }, 'sets MILLRACE_HTTP_PORT'],
    [{ settings: { KAFKA_BROKERS: 'k', DATABASE_URL: 'u' } }, 'DATABASE_URL comes from a Secret'],
    [{ settings: { KAFKA_BROKERS: 'k', SCHEMA_REGISTRY_TOKEN: 't' } }, 'comes from a Secret'],
    [{ settings: { KAFKA_BROKERS: 'k', KAFKA_SASL_PASSWORD: 'p' } }, 'comes from a Secret'],
    [{ settings: { KAFKA_BROKERS: 'k', KAFKA_OAUTH_CLIENT_SECRET: 's' } }, 'comes from a Secret'],
    [{ serviceAccount: { annotations: { a: 'b' } } }, 'need `serviceAccount.create: true`'],
  ])('refuses %j', (values, reason) => {
    expect(() => render({ ...REQUIRED, ...values })).toThrow(reason);
  });

  it('fits the schemas of KEDA and of the Prometheus Operator', async () => {
    const cwd = await npmPackages(
      '@kubernetes-models/keda@2.0.0',
      '@kubernetes-models/prometheus-operator@6.0.0',
    );
    const script = `
      for (const resource of JSON.parse(process.argv[1])) {
        const { apiVersion, kind } = resource;
        const source = apiVersion.startsWith('keda') ? 'keda' : 'prometheus-operator';
        const model = await import(['@kubernetes-models', source, apiVersion, kind].join('/'));
        new model[kind](resource).validate();
        console.log(kind);
      }`;
    const validate = (json: string) =>
      execFileSync(process.execPath, ['--input-type=module', '-e', script, json], {
        cwd,
        encoding: 'utf8',
        stdio: 'pipe',
      });
    const alertRules = readFileSync(join(root, 'deploy/prometheus-alerts.yml'), 'utf8');
    const resources = render({ ...DOCUMENTED, alertRules });
    const custom = JSON.stringify(resources.filter(({ apiVersion }) => apiVersion.includes('.')));
    expect(validate(custom)).toBe(
      'PrometheusRule\nScaledObject\nServiceMonitor\nTriggerAuthentication\n',
    );
    expect(ofKind(resources, 'PrometheusRule')[0].spec).toEqual(parse(alertRules));
    expect(() => validate(custom.replace('"100"', '100'))).toThrow('targetValue must be string');
    expect(custom).toContain('http://millrace.shop.svc:8080/v1/queues/invoices/stats');
  });
});

(hasHelm && isPythonHere ? describe : describe.skip)('the Helm chart, with helm and Python', () => {
  it.each(['1.27', '1.37'])('fits the strict schemas of Kubernetes %s', async (version) => {
    const program = join(
      await environmentWith('kubernetes-validate==1.37.0'),
      'bin/kubernetes-validate',
    );
    const resources = [REQUIRED, DOCUMENTED]
      .flatMap((values) => render(values))
      .filter(({ apiVersion }) => !apiVersion.includes('.'));
    const wrong = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'wrong', label: {} } };
    const input = [...resources, wrong].map((each) => JSON.stringify(each)).join('\n---\n');
    const { stdout } = spawnSync(program, ['--strict', '-k', version, '-'], {
      input,
      encoding: 'utf8',
    });
    const lines = stdout.trim().split('\n');
    expect(lines).toHaveLength(resources.length + 1);
    expect(lines.filter((line) => !line.startsWith('INFO'))).toEqual([
      expect.stringContaining('did not validate for resource service/wrong'),
    ]);
  });
});
