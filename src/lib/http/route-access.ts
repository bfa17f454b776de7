import { SetMetadata, type CustomDecorator } from '@nestjs/common';

/** Metadata key of a handler's access rule. */
export const ROUTE_ACCESS = 'millrace:route-access';

/** The allowed callers of a handler: everybody, or a key with `scope` (null: any valid key) or one of `orScopes`. */
export type RouteAccess =
  | { readonly open: true }
  | {
      readonly open: false;
      readonly scope: string | null;
      readonly orScopes?: readonly string[];
      /** The route shows the whole installation, so the key must have no limit and no tenant. */
      readonly unlimited?: boolean;
    };

/** Allows everybody to call a route: for probes and the API documents. */
export const PublicRoute = (): CustomDecorator =>
  SetMetadata(ROUTE_ACCESS, { open: true } satisfies RouteAccess);

/** Allows keys with one of these scopes to call a handler; without a scope, any valid key. */
export const DeclareScope = (
  scope: string | null = null,
  orScopes: readonly string[] = [],
  { unlimited = false } = {},
): CustomDecorator =>
  SetMetadata(ROUTE_ACCESS, { open: false, scope, orScopes, unlimited } satisfies RouteAccess);
