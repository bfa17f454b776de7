import { Controller, Get, Query } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { actionRecorded } from '#kafka/contracts/audit.contracts.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import type { Page } from '#lib/collections/paging.js';
import * as s from '#lib/json/schema.js';
import { Explain } from '#lib/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { timeOf } from '../../http/time-range.js';
import { ListAuditEntries, type VisibleEntry } from '../use-cases/list-audit-entries.js';
import { auditEntryView, AuditQuery } from './audit.dto.js';

const dateOf = (ms: number | undefined): Date | undefined =>
  ms === undefined ? undefined : new Date(ms);

/** The audit log. */
@ApiTags('activity')
@Controller('activity/audit')
export class AuditLogController {
  constructor(private readonly listEntries: ListAuditEntries) {}

  @Get()
  @RequireScope('manage')
  @Explain({
    summary: 'List the audit log',
    description:
      "Returns who has changed something or read a secret, newest first, within the key's limits. Entries about keys need the scope `admin`. An entry appears a moment after its change.",
    response: sample.page(actionRecorded.example),
  })
  @ApiOkResponse({ schema: s.page(auditEntryView) })
  list(
    @CurrentPrincipal() principal: Principal,
    @Query() { limit, cursor, ...query }: AuditQuery,
  ): Promise<Page<VisibleEntry>> {
    const [since, until] = [dateOf(timeOf(query, 'since')), dateOf(timeOf(query, 'until'))];
    return this.listEntries.execute(principal, { ...query, since, until }, limit, cursor);
  }
}
