import type { Scope } from '#model/access/key-state.js';

/** The scopes of a person who signs in, by role. Each role may do all that those before it may. */
export const ROLE_SCOPES = {
  viewer: ['inspect'],
  support: ['browse', 'operate'],
  developer: ['browse', 'operate', 'publish', 'consume', 'manage'],
  admin: ['admin'],
} as const satisfies Record<string, readonly Scope[]>;

/** The name of a role. */
export type Role = keyof typeof ROLE_SCOPES;
