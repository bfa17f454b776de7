/** How the portal looks; null: neutral. */
export interface Branding {
  readonly name: string | null;
  readonly logoUrl: string | null;
  readonly color: string | null;
}

/** A link to a tenant's portal that nobody has used yet. */
export interface PortalLink {
  readonly uid: string;
  readonly tenantUid: string;
  readonly readOnly: boolean;
  readonly branding: Branding;
  readonly expiresAt: Date;
}

/** How long a link waits to be used, in seconds. The longest time suits a link in a mail. */
export const linkSeconds = { minimum: 10, maximum: 604_800, default: 900 } as const;

/** How long the token of a used link lasts. */
export const SESSION_SECONDS = 3_600;
