import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { noteKeyUses, revokeKey, type KeyUse } from '#kafka/contracts/access.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { KeyStore } from '../persistence/key.store.js';
import { SaveKeyUses } from '../use-cases/save-key-uses.js';

/** Requests about keys over Kafka. */
@Controller()
export class KeysHandlers {
  constructor(
    private readonly keys: KeyStore,
    private readonly saveUses: SaveKeyUses,
  ) {}

  @HandlesRequest(noteKeyUses)
  async noteUses(@Payload() { uses }: { readonly uses: readonly KeyUse[] }): Promise<object> {
    await this.saveUses.execute(uses);
    return {};
  }

  @HandlesRequest(revokeKey)
  @RequireScope('admin')
  async revokeKey(
    @CurrentPrincipal() principal: Principal,
    @Payload() { id }: { readonly id: string },
  ): Promise<{ revoked: boolean }> {
    await this.keys.remove(principal, id);
    return { revoked: true };
  }
}
