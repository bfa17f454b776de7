import { Module } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { tableSource } from '#kafka/transport/state/table-source.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { tenantSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordLostChange } from '#kits/telemetry/audit/lost-changes.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { keyStateOf } from './domain/api-key-record.js';
import { tenantStateOf } from './domain/tenant.js';
import { EncryptionController } from './http/encryption.controller.js';
import { KeysController } from './http/keys.controller.js';
import { PeopleController } from './http/people.controller.js';
import { PortalLinksController } from './http/portal-links.controller.js';
import { RestoreController } from './http/restore.controller.js';
import { SignInController } from './http/sign-in.controller.js';
import { TenantDeletionController } from './http/tenant-deletion.controller.js';
import { TenantsController } from './http/tenants.controller.js';
import { KeysHandlers } from './kafka/keys.handlers.js';
import { IdentityProvider } from './oidc/identity-provider.js';
import { KeyEntity } from './persistence/key.entity.js';
import { KeyStore, revokeAgain, suspendKeys } from './persistence/key.store.js';
import { CreateAccess1798588800010 } from './persistence/migrations/1798588800010-create-access.js';
import { LimitKeys1798588800230 } from './persistence/migrations/1798588800230-limit-keys.js';
import { PersonStore } from './persistence/person.store.js';
import { PortalLinkStore } from './persistence/portal-link.store.js';
import { TenantDeletionEntity } from './persistence/tenant-deletion.entity.js';
import { TenantDeletionStore } from './persistence/tenant-deletion.store.js';
import { TenantEntity } from './persistence/tenant.entity.js';
import { TenantStore } from './persistence/tenant.store.js';
import { AnnounceExpiries } from './use-cases/announce-expiries.js';
import { ClearTenants } from './use-cases/clear-tenants.js';
import { ConfirmRestore } from './use-cases/confirm-restore.js';
import { DeleteTenant } from './use-cases/delete-tenant.js';
import { EndSignIns } from './use-cases/end-sign-ins.js';
import { FindTenants } from './use-cases/find-tenants.js';
import { ManageKeys } from './use-cases/manage-keys.js';
import { PortalLinks } from './use-cases/portal-links.js';
import { PutTenant } from './use-cases/put-tenant.js';
import { ReencryptKeys } from './use-cases/reencrypt-keys.js';
import { Reencrypt } from './use-cases/reencrypt.js';
import { ReleaseTenant } from './use-cases/release-tenant.js';
import { SaveKeyUses } from './use-cases/save-key-uses.js';
import { SignIn } from './use-cases/sign-in.js';
import { SurveyRotation } from './use-cases/survey-rotation.js';

/** Keeps API keys, people and tenants, and publishes them to every process. Leads the rotation of the encryption key. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'access',
      entities: [KeyEntity, TenantEntity, TenantDeletionEntity],
      migrations: [CreateTransport1798588800001, CreateAccess1798588800010, LimitKeys1798588800230],
      // A link works once, and Postgres may have forgotten its use.
      afterFailover: () => 'DELETE FROM portal_links',
    }),
    TransportModule.forModule({ module: 'access', sendsRequests: true }),
  ],
  controllers: [
    EncryptionController,
    KeysController,
    KeysHandlers,
    PeopleController,
    PortalLinksController,
    RestoreController,
    SignInController,
    TenantsController,
    TenantDeletionController,
  ],
  providers: [
    AnnounceExpiries,
    ClearTenants,
    ConfirmRestore,
    ManageKeys,
    DeleteTenant,
    ReleaseTenant,
    Reencrypt,
    ReencryptKeys,
    SaveKeyUses,
    SurveyRotation,
    KeyStore,
    SignIn,
    EndSignIns,
    IdentityProvider,
    PersonStore,
    TenantDeletionStore,
    tableSource(keysState, KeyEntity, keyStateOf, revokeAgain, { onRestore: suspendKeys }),
    FindTenants,
    PortalLinks,
    PortalLinkStore,
    PutTenant,
    TenantStore,
    tableSource(tenantsState, TenantEntity, tenantStateOf, (tx, change) => {
      // A deleted tenant keeps its state, with another status.
      const isDeletion =
        change.state.status === 'active' && (change.lost?.status ?? 'active') !== 'active';
      const kind = isDeletion ? 'deleted' : change.kind;
      recordLostChange(tx, { ...change, kind }, tenantSubject(change.state));
    }),
    cipherProvider,
  ],
})
export class AccessModule {}
