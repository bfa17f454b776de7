import { SetMetadata, type CustomDecorator } from '@nestjs/common';

/** Metadata key of a handler's access rule. */
export const ROUTE_ACCESS = 'millrace:route-access';

/** Who may call a handler: everybody, or a key with this scope (null: any valid key). */
export type RouteAccess =
  { readonly open: true } | { readonly open: false; readonly scope: string | null };

/** Allows everybody to call a route: for probes and the API documents. */
export const PublicRoute = (): CustomDecorator =>
  SetMetadata(ROUTE_ACCESS, { open: true } satisfies RouteAccess);

/** Allows keys with a scope to call a handler; without a scope, any valid key. */
export const DeclareScope = (scope: string | null = null): CustomDecorator =>
  SetMetadata(ROUTE_ACCESS, { open: false, scope } satisfies RouteAccess);
