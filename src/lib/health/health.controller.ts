import { Controller, Get } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { errorClass } from '#lib/errors/millrace-error.js';
import { PublicRoute } from '#lib/http/route-access.js';
import * as s from '#lib/json/schema.js';
import { Explain } from '#lib/openapi/explain.decorator.js';
import { HealthRegistry, type CheckResult } from './health-registry.js';

/**
 * The process is running but cannot work at the moment; `checks` lists each check with its reason.
 * @remedy Wait, and send requests to another instance meanwhile.
 */
export class NotReady extends errorClass('HEALTH.NOT_READY', 'unavailable') {
  constructor(checks: readonly CheckResult[]) {
    const failing = checks.filter(({ ok }) => !ok).map(({ name }) => name);
    super(`Not ready: ${failing.join(', ')}.`, { checks });
  }
}

const checkSchema = s.object({
  name: s.string(),
  ok: s.boolean(),
  detail: s.optional(s.string('A description for operators.')),
});
const aliveSchema = s.object({ status: s.choice(['alive']) });
const readySchema = s.object({ status: s.choice(['ready']), checks: s.array(checkSchema) });

/** Probes for load balancers and orchestrators. They need no key. */
@ApiTags('operations')
@Controller()
export class HealthController {
  constructor(private readonly health: HealthRegistry) {}

  @Get('livez')
  @PublicRoute()
  @Explain({
    summary: 'Check whether the process responds',
    description: 'Does not depend on Kafka or Postgres. If it fails, restart the process.',
    response: { status: 'alive' },
    security: [],
  })
  @ApiOkResponse({ schema: aliveSchema })
  live(): { status: 'alive' } {
    return { status: 'alive' };
  }

  @Get('readyz')
  @PublicRoute()
  @Explain({
    summary: 'Check whether the process is ready',
    description: 'Returns the result of each check. After a 503, send requests to another process.',
    response: { status: 'ready', checks: [{ name: 'kafka', ok: true }] },
    security: [],
  })
  @ApiOkResponse({ schema: readySchema })
  async ready(): Promise<{ status: 'ready'; checks: readonly CheckResult[] }> {
    const { ready, checks } = await this.health.readiness();
    if (!ready) throw new NotReady(checks);
    return { status: 'ready', checks };
  }
}
