import { SettingInvalid } from './start-refused.js';
import { tracingConfig } from './tracing.config.js';

const ON = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318' };
const exportOf = (env: Record<string, string>) => tracingConfig({ ...ON, ...env }).export;

describe("OpenTelemetry's variables", () => {
  it.each([
    { OTEL_EXPORTER_OTLP_ENDPOINT: '' },
    { OTEL_SDK_DISABLED: 'true' },
    { OTEL_TRACES_EXPORTER: 'none' },
  ])('leave tracing off with %j, whatever the others say', (off) => {
    const env = { ...ON, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc', OTEL_TYPO: '1', ...off };
    expect(tracingConfig(env)).toEqual({ export: undefined, warnings: [] });
  });

  it('have the defaults of the specification', () => {
    expect(exportOf({})).toMatchObject({
      collector: { url: 'http://collector:4318/v1/traces', protocol: 'http/protobuf' },
      batches: { maxQueueSize: 2_048, maxExportBatchSize: 512, scheduledDelayMillis: 5_000 },
      sampler: { parentBased: true, ratio: 1 },
    });
  });

  it('for traces win over those for all signals, and only the general endpoint gets a path', () => {
    const general = exportOf({ OTEL_EXPORTER_OTLP_ENDPOINT: 'https://host/otlp/' });
    expect(general?.collector.url).toBe('https://host/otlp/v1/traces');
    const env = {
      OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://host/spans',
      OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
      OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/json',
      OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Basic%20YQ==, team=a',
      OTEL_EXPORTER_OTLP_TRACES_HEADERS: 'team=b',
      OTEL_RESOURCE_ATTRIBUTES: 'service.name=a,zone=eu',
      OTEL_SERVICE_NAME: 'events',
      OTEL_TRACES_SAMPLER: 'traceidratio',
      OTEL_TRACES_SAMPLER_ARG: '0.01',
    };
    expect(tracingConfig({ ...ON, ...env })).toMatchObject({
      export: {
        collector: {
          url: 'https://host/spans',
          protocol: 'http/json',
          headers: { authorization: 'Basic YQ==', team: 'b' },
        },
        resource: { 'service.name': 'events', zone: 'eu' },
        sampler: { parentBased: false, ratio: 0.01 },
      },
      warnings: [],
    });
  });

  it.each([
    ['OTEL_EXPORTER_OTLP_ENDPOINT', 'hush:4318'],
    ['OTEL_EXPORTER_OTLP_PROTOCOL', 'grpc'],
    ['OTEL_EXPORTER_OTLP_HEADERS', 'hush'],
    ['OTEL_EXPORTER_OTLP_HEADERS', 'a=hush%0A'],
    ['OTEL_EXPORTER_OTLP_COMPRESSION', 'zstd'],
    ['OTEL_EXPORTER_OTLP_TIMEOUT', '10s'],
    ['OTEL_EXPORTER_OTLP_CERTIFICATE', '/missing.pem'],
    ['OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE', 'package.json'],
    ['OTEL_TRACES_EXPORTER', 'zipkin'],
    ['OTEL_TRACES_SAMPLER', 'jaeger_remote'],
    ['OTEL_TRACES_SAMPLER_ARG', '1%'],
    ['OTEL_TRACES_SAMPLER_ARG', '10'],
    ['OTEL_PROPAGATORS', 'b3'],
    ['OTEL_BSP_MAX_EXPORT_BATCH_SIZE', '5000'],
  ])('are refused by name for %s=%s, without a secret', (name, value) => {
    const load = () => exportOf({ OTEL_TRACES_SAMPLER: 'traceidratio', [name]: value });
    expect(load).toThrow(SettingInvalid);
    expect(load).toThrow(name);
    expect(load).not.toThrow('hush');
  });

  it('get a warning if they have no effect, unless they belong to another signal', () => {
    const env = { ...ON, OTEL_TRACES_SAMPLER_ARG: '0.01', OTEL_METRICS_EXPORTER: 'otlp' };
    expect(tracingConfig(env).warnings).toEqual([
      "OTEL_TRACES_SAMPLER_ARG has no effect on Millrace's spans. See docs/reference/tracing.md.",
    ]);
  });
});
