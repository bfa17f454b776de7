import { Controller, Get, Post } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { Explain } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { restoreSchema, type Suspended } from '#model/access/restore.js';
import { ConfirmRestore } from '../use-cases/confirm-restore.js';

const example: Suspended = {
  keys: [{ id: 'shop', tenant: null }],
  subscriptions: [{ id: 'acme-orders', tenant: 'acme' }],
};

/** Lists and confirms the keys and subscriptions that a restore has suspended. */
@ApiTags('access')
@Controller('restore')
export class RestoreController {
  constructor(private readonly restore: ConfirmRestore) {}

  @Get()
  @RequireScope('admin')
  @Explain({
    summary: 'List what a restore has suspended',
    description: 'Each of these may have been revoked or deleted after the backup.',
    response: example,
  })
  @ApiOkResponse({ schema: restoreSchema })
  list(): Promise<Suspended> {
    return this.restore.list();
  }

  @Post('confirm')
  @RequireScope('admin')
  @Explain({
    summary: 'Confirm a restore',
    description:
      'Gives the suspended keys their rights back, resumes the subscriptions, and returns both. First revoke and delete those that must stay gone.',
    response: example,
  })
  @Responds({ status: 200, schema: restoreSchema })
  confirm(@CurrentPrincipal() principal: Principal): Promise<Suspended> {
    return this.restore.execute(principal);
  }
}
