/** See permissions.mjs. */
export function grantDocumentedPermissions(address: string, user: string): Promise<void>;
export function grantOptionalPermissions(address: string, user: string): Promise<void>;
export function grantOnPrefix(
  address: string,
  user: string,
  type: string,
  prefix: string,
  operations: readonly string[],
): Promise<void>;
