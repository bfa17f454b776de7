import { Controller, Get, Header } from '@nestjs/common';
import { ApiOkResponse, ApiProduces, ApiTags } from '@nestjs/swagger';

import { DeclareScope } from '#lib/http/route-access.js';
import { Explain } from '#lib/openapi/explain.decorator.js';
import { MetricsRegistry } from './metrics-registry.js';

/** Metrics for Prometheus. They name subscriptions and topics of all tenants. */
@ApiTags('operations')
@Controller()
export class MetricsController {
  constructor(private readonly registry: MetricsRegistry) {}

  @Get('metrics')
  @DeclareScope('read', ['manage'], { unlimited: true })
  @Header('content-type', 'text/plain; version=0.0.4; charset=utf-8')
  @Explain({
    summary: 'Read the metrics',
    description:
      'Returns the metrics of this process for Prometheus. The key needs the scope `read` or `manage`, and must have no limit and no tenant.',
    response: 'millrace_ingest_events_total{topic="orders",outcome="stored"} 42\n',
  })
  @ApiProduces('text/plain')
  @ApiOkResponse({ schema: { type: 'string' } })
  read(): Promise<string> {
    return this.registry.metrics();
  }
}
