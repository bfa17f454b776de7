import { Matches } from 'class-validator';

import { EntityName } from '#lib/http/entity-id.js';
import { bodyOf, OptionalField, OptionalObject } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { linkSeconds } from '../domain/portal-link.js';
import type { LinkRequest } from '../use-cases/portal-links.js';

/** The portal's policy allows no other images. */
const LOGO_URL = /^(?:https:\/\/[a-z\d]|data:image\/)[!-~]+$/i;

/** How the portal looks. */
class BrandingBody {
  @EntityName("Your company's name.")
  readonly name?: string | null;

  @Matches(LOGO_URL, { message: 'logoUrl must be an https: URL, or a data: URL of an image' })
  @OptionalField(s.nullable(s.string({ maxLength: 32_768 }), 'An `https:` or `data:image/` URL.'))
  readonly logoUrl?: string | null;

  @Matches(/^#[\da-f]{6}$/i, { message: 'color must have the form #rrggbb' })
  @OptionalField(s.nullable(s.string({ example: '#5b3df5' }), 'Of buttons and links.'))
  readonly color?: string | null;
}

/** Body of POST /v1/tenants/{id}/portal-links. It is optional. */
export class PortalLinkBody {
  @OptionalField(s.boolean('The customer can change nothing, send nothing and see no secret.'))
  readonly readOnly?: boolean;

  @OptionalField(s.integer({ ...linkSeconds, description: 'How long the link waits to be used.' }))
  readonly expiresInSeconds?: number;

  @OptionalObject(BrandingBody)
  readonly branding?: BrandingBody | null;
}

/** Replaces missing fields by their defaults. */
export const linkRequestOf = ({ branding, ...body }: PortalLinkBody): LinkRequest => ({
  readOnly: body.readOnly ?? false,
  expiresInSeconds: body.expiresInSeconds ?? linkSeconds.default,
  branding: {
    name: branding?.name ?? null,
    logoUrl: branding?.logoUrl ?? null,
    color: branding?.color ?? null,
  },
});

/** A new link. */
export const portalLinkSchema = s.named('PortalLinkView', {
  url: s.string('Open it, or put it into an iframe. It works once.'),
  expiresAt: s.time('It must be opened before this time.'),
});
export type PortalLinkView = s.Infer<typeof portalLinkSchema>;

/** Body of POST /v1/portal/sessions. */
export class PortalSessionBody extends bodyOf({ code: s.string("From the link's fragment.") }) {}

const text = s.nullable(s.string());

/** A token, with all that the page must know. */
export const portalSessionSchema = s.named('PortalSessionView', {
  token: s.string('For the header `Authorization: Bearer`.'),
  expiresAt: s.time(),
  readOnly: s.boolean(),
  tenant: s.object({ id: s.string(), name: text }),
  branding: s.object({ name: text, logoUrl: text, color: text }),
});
export type PortalSessionView = s.Infer<typeof portalSessionSchema>;
