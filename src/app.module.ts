import { Module, type DynamicModule, type Type } from '@nestjs/common';
import { LogModule } from '#kafka/client/log.module.js';
import { StateTablesModule } from '#kafka/transport/state/state-tables.module.js';
import { AuthModule } from '#kits/auth/auth.module.js';
import { AdoptionModule } from '#kits/publishing/adoption/adoption.module.js';
import { ReportsModule } from '#kits/telemetry/attempt-log/reports.module.js';
import { CommonModule } from '#lib/common.module.js';
import { ConfigurationModule } from '#lib/config/configuration.module.js';
import type { AppSettings } from '#lib/config/settings.js';
import { tracingConfig } from '#lib/config/tracing.config.js';
import { isDevMode } from '#lib/config/variables.js';
import { showModules } from '#lib/metrics/show-modules.js';
import type { ModuleName } from '#model/module-names.js';
import { DocumentsModule } from '#platform/api-docs/documents.controller.js';
import { DiskWatch } from '#platform/disk-watch.js';
import { FailoverReport } from '#platform/failover-report.js';
import { KeyGauge } from '#platform/key-gauge.js';

/** Loads the code of a domain module only in processes that run it. */
const domainModules: Readonly<Record<ModuleName, () => Promise<Type>>> = {
  access: async () => (await import('#modules/access/access.module.js')).AccessModule,
  catalog: async () => (await import('#modules/catalog/catalog.module.js')).CatalogModule,
  ingest: async () => (await import('#modules/ingest/ingest.module.js')).IngestModule,
  scheduler: async () => (await import('#modules/scheduler/scheduler.module.js')).SchedulerModule,
  sources: async () => (await import('#modules/sources/sources.module.js')).SourcesModule,
  subscriptions: async () =>
    (await import('#modules/subscriptions/subscriptions.module.js')).SubscriptionsModule,
  streams: async () => (await import('#modules/streams/streams.module.js')).StreamsModule,
  queues: async () => (await import('#modules/queues/queues.module.js')).QueuesModule,
  sqs: async () => (await import('#modules/sqs/sqs.module.js')).SqsModule,
  webhooks: async () => (await import('#modules/webhooks/webhooks.module.js')).WebhooksModule,
  batches: async () => (await import('#modules/batches/batches.module.js')).BatchesModule,
  activity: async () => (await import('#modules/activity/activity.module.js')).ActivityModule,
  cluster: async () => (await import('#modules/cluster/cluster.module.js')).ClusterModule,
};

/** Loads OpenTelemetry's SDK only in processes that have a collector. */
async function tracingModules({
  env = {},
  tracing,
  modules,
}: AppSettings): Promise<DynamicModule[]> {
  const settings = tracingConfig(env, tracing).export;
  if (settings === undefined) return [];
  const { TracingModule } = await import('#kits/telemetry/tracing/tracing.module.js');
  return [TracingModule.forRoot(settings, modules)];
}

/** The root module: the libraries that every process needs, and the selected domain modules. */
@Module({})
export class AppModule {
  static async compose(settings: AppSettings): Promise<DynamicModule> {
    const loaders = Object.entries(domainModules).filter(([name]) =>
      settings.modules.includes(name),
    );
    const chosen = await Promise.all(loaders.map(([, load]) => load()));
    if (isDevMode(settings.env ?? {}))
      chosen.push((await import('#platform/dev/dev.module.js')).DevModule);
    return {
      module: AppModule,
      providers: [DiskWatch, FailoverReport, KeyGauge, showModules(settings.modules)],
      imports: [
        ConfigurationModule.forRoot(settings),
        CommonModule,
        ...(await tracingModules(settings)),
        DocumentsModule,
        AuthModule,
        LogModule,
        AdoptionModule,
        ReportsModule,
        StateTablesModule.forRoot(),
        ...chosen,
      ],
    };
  }
}
