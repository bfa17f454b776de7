import { readFileSync } from 'node:fs';
import { validateHeaderName, validateHeaderValue } from 'node:http';
import { createSecureContext } from 'node:tls';
import { messageOf } from '#lib/errors/message-of.js';
import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import { Variables } from './variables.js';

const PROTOCOLS = ['http/protobuf', 'http/json'] as const;
const SAMPLERS = [
  'parentbased_always_on',
  'parentbased_always_off',
  'parentbased_traceidratio',
  'always_on',
  'always_off',
  'traceidratio',
] as const;
/** Node's timers fire at once beyond this. */
const LONGEST_MS = 2 ** 31 - 1;

/** Where and how spans are sent. */
export interface CollectorSettings {
  /** With its path. */
  readonly url: string;
  readonly protocol: (typeof PROTOCOLS)[number];
  readonly headers: Readonly<Record<string, string>>;
  readonly compression: 'gzip' | 'none';
  readonly timeoutMs: number;
  /** In PEM. */
  readonly tls: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer };
}

/** How spans wait for their export, in the words of OpenTelemetry's batch processor. */
export interface BatchSettings {
  readonly maxQueueSize: number;
  readonly maxExportBatchSize: number;
  readonly scheduledDelayMillis: number;
  readonly exportTimeoutMillis: number;
}

/** Which traces get spans. */
export interface SamplerSettings {
  /** Whether the sampled flag of a given trace decides. */
  readonly parentBased: boolean;
  /** The share of all other traces, from 0 to 1. */
  readonly ratio: number;
}

/** The settings of a process that exports spans. */
export interface ExportSettings {
  readonly collector: CollectorSettings;
  readonly batches: BatchSettings;
  readonly sampler: SamplerSettings;
  /** Attributes that describe the process. */
  readonly resource: Readonly<Record<string, string>>;
  readonly attributeLength: number;
}

/** OpenTelemetry's settings. */
export interface TracingSettings {
  /** Undefined: tracing is off. */
  readonly export: ExportSettings | undefined;
  /** Lines for the log, about variables that have no effect. */
  readonly warnings: readonly string[];
}

/** Remembers the names that were read, so that all others can be reported. */
class OtelVariables extends Variables {
  readonly read = new Set<string>();

  override optional(name: string): string | undefined {
    this.read.add(name);
    return super.optional(name);
  }

  /** The name of an exporter's variable. The one for traces wins over the one for all signals. */
  ofExporter(suffix: string): string {
    const [own, general] = [`OTEL_EXPORTER_OTLP_TRACES_${suffix}`, `OTEL_EXPORTER_OTLP_${suffix}`];
    this.read.add(general);
    return this.optional(own) === undefined ? general : own;
  }

  milliseconds(name: string, fallback: number): number {
    return Math.min(this.integer(name, 1) ?? fallback, LONGEST_MS);
  }

  /** `a=1,b=2`, with percent-encoded values. No error shows them, because they may be secrets. */
  pairs(name: string, check?: (key: string, value: string) => void): Record<string, string> {
    const items = (this.optional(name) ?? '').split(',').filter((item) => item.trim() !== '');
    try {
      return Object.fromEntries(items.map((item) => pairOf(item, check)));
    } catch {
      throw new SettingInvalid(name, 'must look like a=1,b=2, with percent-encoded values');
    }
  }

  file(name: string): Buffer | undefined {
    const path = this.optional(name);
    try {
      return path === undefined ? undefined : readFileSync(path);
    } catch (error) {
      throw new SettingInvalid(name, `names a file that cannot be read (${messageOf(error)})`);
    }
  }
}

function pairOf(item: string, check?: (key: string, value: string) => void): [string, string] {
  const [, key, text] = /^\s*([^=\s]+)\s*=(.*)$/.exec(item) ?? [];
  if (key === undefined || text === undefined) throw new TypeError('It is no pair.');
  const value = decodeURIComponent(text.trim());
  check?.(key, value);
  return [key, value];
}

function checkHeader(name: string, value: string): void {
  validateHeaderName(name);
  validateHeaderValue(name, value);
}

function urlOf(name: string, text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new SettingInvalid(name, 'must be a URL like http://collector:4318');
  if (!name.includes('_TRACES_')) url.pathname = url.pathname.replace(/\/?$/, '/v1/traces');
  return url.href;
}

function tlsOf(variables: OtelVariables): CollectorSettings['tls'] {
  const names = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY'];
  const [ca, cert, key] = names.map((suffix) => variables.file(variables.ofExporter(suffix)));
  if (ca?.includes('-----BEGIN') === false)
    throw new SettingInvalid(variables.ofExporter('CERTIFICATE'), 'must name a certificate in PEM');
  try {
    if (!cert !== !key) throw new Error('one is missing');
    if (cert) createSecureContext({ cert, key });
  } catch (error) {
    throw new SettingInvalid(
      variables.ofExporter('CLIENT_CERTIFICATE'),
      `and ${variables.ofExporter('CLIENT_KEY')} must name a certificate and its key in PEM (${messageOf(error)})`,
    );
  }
  return { ca, cert, key };
}

const collectorOf = (variables: OtelVariables, url: string): CollectorSettings => ({
  url,
  protocol:
    variables.oneOf(variables.ofExporter('PROTOCOL'), PROTOCOLS) ??
    declared.OTEL_EXPORTER_OTLP_PROTOCOL.default,
  headers: {
    ...variables.pairs('OTEL_EXPORTER_OTLP_HEADERS', checkHeader),
    ...variables.pairs('OTEL_EXPORTER_OTLP_TRACES_HEADERS', checkHeader),
  },
  compression:
    variables.oneOf(variables.ofExporter('COMPRESSION'), ['gzip', 'none']) ??
    declared.OTEL_EXPORTER_OTLP_COMPRESSION.default,
  timeoutMs: variables.milliseconds(
    variables.ofExporter('TIMEOUT'),
    declared.OTEL_EXPORTER_OTLP_TIMEOUT.default,
  ),
  tls: tlsOf(variables),
});

function batchesOf(variables: OtelVariables): BatchSettings {
  const maxQueueSize =
    variables.integer('OTEL_BSP_MAX_QUEUE_SIZE', 1) ?? declared.OTEL_BSP_MAX_QUEUE_SIZE.default;
  const batchSize = variables.integer('OTEL_BSP_MAX_EXPORT_BATCH_SIZE', 1);
  if (batchSize !== undefined && batchSize > maxQueueSize)
    throw new SettingInvalid(
      'OTEL_BSP_MAX_EXPORT_BATCH_SIZE',
      `must not exceed OTEL_BSP_MAX_QUEUE_SIZE, which is ${maxQueueSize}`,
    );
  return {
    maxQueueSize,
    maxExportBatchSize:
      batchSize ?? Math.min(declared.OTEL_BSP_MAX_EXPORT_BATCH_SIZE.default, maxQueueSize),
    scheduledDelayMillis: variables.milliseconds(
      'OTEL_BSP_SCHEDULE_DELAY',
      declared.OTEL_BSP_SCHEDULE_DELAY.default,
    ),
    exportTimeoutMillis: variables.milliseconds(
      'OTEL_BSP_EXPORT_TIMEOUT',
      declared.OTEL_BSP_EXPORT_TIMEOUT.default,
    ),
  };
}

function samplerOf(variables: OtelVariables): SamplerSettings {
  const name =
    variables.oneOf('OTEL_TRACES_SAMPLER', SAMPLERS) ?? declared.OTEL_TRACES_SAMPLER.default;
  const parentBased = name.startsWith('parentbased_');
  if (!name.endsWith('ratio')) return { parentBased, ratio: name.endsWith('_on') ? 1 : 0 };
  const text = variables.text('OTEL_TRACES_SAMPLER_ARG', declared.OTEL_TRACES_SAMPLER_ARG.default);
  const ratio = Number(text);
  if (ratio >= 0 && ratio <= 1) return { parentBased, ratio };
  throw new SettingInvalid('OTEL_TRACES_SAMPLER_ARG', `must be from 0 to 1, not "${text}"`);
}

function resourceOf(variables: OtelVariables): Record<string, string> {
  const attributes = variables.pairs('OTEL_RESOURCE_ATTRIBUTES');
  const name = variables.optional('OTEL_SERVICE_NAME');
  return name === undefined ? attributes : { ...attributes, 'service.name': name };
}

function exportOf(variables: OtelVariables): ExportSettings | undefined {
  const name = variables.ofExporter('ENDPOINT');
  const endpoint = variables.optional(name);
  if (endpoint === undefined || variables.flag('OTEL_SDK_DISABLED')) return undefined;
  if (variables.oneOf('OTEL_TRACES_EXPORTER', ['otlp', 'none']) === 'none') return undefined;
  if (variables.list('OTEL_PROPAGATORS')?.includes('tracecontext') === false)
    throw new SettingInvalid('OTEL_PROPAGATORS', 'must include tracecontext, which events carry');
  const generalLength = variables.integer('OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT', 1);
  return {
    collector: collectorOf(variables, urlOf(name, endpoint)),
    batches: batchesOf(variables),
    sampler: samplerOf(variables),
    resource: resourceOf(variables),
    attributeLength:
      variables.integer('OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT', 1) ??
      generalLength ??
      declared.OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT.default,
  };
}

/** Variables of other signals and of an injected SDK. Nobody expects them to change our spans. */
const OF_OTHERS = /_(?:METRICS?|LOGS|LOGRECORD|BLRP|PROMETHEUS|NODE)_/;

/** The namespace `tracing`: OpenTelemetry's `OTEL_…` variables. See docs/reference/tracing.md. */
export const tracingConfig = defineNamespace<TracingSettings>('tracing', (_, env) => {
  const variables = new OtelVariables(env);
  const settings = exportOf(variables);
  const warnings = Object.keys(settings === undefined ? {} : env)
    .filter((name) => name.startsWith('OTEL_') && !OF_OTHERS.test(name))
    .filter((name) => !variables.read.has(name) && variables.optional(name) !== undefined)
    .map((name) => `${name} has no effect on Millrace's spans. See docs/reference/tracing.md.`);
  return { export: settings, warnings };
});
