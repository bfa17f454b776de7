import { Inject, Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { TaskRunner } from '#lib/async/task-runner.js';
import { registryConfig } from '#lib/config/registry.config.js';
import { Allowance } from '#lib/quota/allowance.js';
import { SchemaUnusable } from '#model/events/registry/decoding.errors.js';
import { schemaUrn } from '#model/events/registry/encoding.js';
import type { SchemaId } from '#model/events/registry/frame.js';
import { compileRegistered } from '#model/events/registry/registered-schema.js';
import { fetchSchema } from './fetch-schema.js';
import { RegistryConnection } from './registry-connection.js';
import { RegistryUnavailable } from './registry.errors.js';
import type { Schema } from './schema-cache.js';

/** No registry has this id. The answer shows whether path, credentials and rights are right. */
const PROBE: SchemaId = { kind: 'id', id: String(2 ** 31 - 1) };
const PROBE_MS = { working: 30_000, failing: 5_000 };

/** The error of a process that has a topic to decode, but no registry. */
export const notConfigured = (): RegistryUnavailable =>
  new RegistryUnavailable('is not configured in this process. Set SCHEMA_REGISTRY_URL.');

/**
 * The registry of the process. It loads schemas, and asks regularly, so that the operator learns of
 * a fault before a new schema holds up subscriptions.
 */
@Injectable()
export class SchemaRegistry implements OnApplicationShutdown {
  /** Lookups by their outcome, without the probes. */
  readonly lookups = { found: 0, 'unknown-schema': 0, 'unusable-schema': 0, unavailable: 0 };
  /** The failure of the last request; undefined: it had none. */
  problem: RegistryUnavailable | undefined;

  private readonly logger = new Logger(SchemaRegistry.name);
  private readonly warnings = new Allowance(0.1, 10);
  private readonly connection: RegistryConnection | undefined;
  private isStopped = false;

  constructor(
    @Inject(registryConfig.KEY) { connection }: ConfigType<typeof registryConfig>,
    tasks: TaskRunner,
  ) {
    this.connection = connection && new RegistryConnection(connection);
    if (!this.isConfigured) return;
    tasks.add({
      name: 'Probing the schema registry',
      run: () => this.check(),
      pauseMs: () => (this.problem ? PROBE_MS.failing : PROBE_MS.working),
      runsAtStart: true,
    });
  }

  get isConfigured(): boolean {
    return this.connection !== undefined;
  }

  onApplicationShutdown(): void {
    this.isStopped = true;
    this.connection?.close();
  }

  /** Reads and compiles a schema. @throws RegistryUnavailable */
  async load(id: SchemaId): Promise<Schema> {
    try {
      const schema = await this.compiled(id);
      this.lookups['error' in schema ? schema.error : 'found'] += 1;
      if ('error' in schema)
        this.warn(`Records with ${schemaUrn(id)} are delivered as bytes. ${schema.reason}`);
      return schema;
    } catch (error) {
      this.lookups.unavailable += 1;
      throw error;
    }
  }

  private async check(): Promise<void> {
    await this.fetch(PROBE).catch((error: unknown) => {
      // `fetch` has logged an outage already.
      if (error !== this.problem) throw error;
    });
  }

  private async compiled(id: SchemaId): Promise<Schema> {
    const fetched = await this.fetch(id);
    if ('error' in fetched) return fetched;
    try {
      return { decode: await compileRegistered(fetched.schema), size: fetched.size };
    } catch (error) {
      if (!(error instanceof SchemaUnusable)) throw error;
      return { error: 'unusable-schema', reason: error.message, size: 0 };
    }
  }

  private async fetch(id: SchemaId): ReturnType<typeof fetchSchema> {
    try {
      if (this.connection === undefined) throw notConfigured();
      const fetched = await fetchSchema(this.connection, id);
      if (this.problem) this.logger.log('The schema registry answers again.');
      this.problem = undefined;
      return fetched;
    } catch (error) {
      if (error instanceof RegistryUnavailable && !this.isStopped) {
        if (error.message !== this.problem?.message) this.warn(error.message);
        this.problem = error;
      }
      throw error;
    }
  }

  /** A topic full of wrong ids must not fill the log. */
  private warn(message: string): void {
    if (this.warnings.take(performance.now())) this.logger.warn(message);
  }
}
