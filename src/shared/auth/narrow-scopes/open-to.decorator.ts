import { applyDecorators, SetMetadata, UseInterceptors } from '@nestjs/common';
import { ApiExtension } from '@nestjs/swagger';

import type { NarrowScope } from '#kafka/contracts/access.contracts.js';
import { OPEN_TO, SHOWS_PAYLOADS, type Opening } from '../auth.guard.js';
import type { HiddenPart } from './masks.js';
import { ReplyMasks } from './response-masks.js';

export { hides, inPage } from './hidden-parts.js';

/**
 * Opens a route or a public command to a narrow scope, beside those of its `@RequireScope`.
 * @param hidden what the response must not show without further scopes: one of `hides`
 */
export const OpenTo = (scope: NarrowScope, hidden: readonly HiddenPart[]): MethodDecorator =>
  applyDecorators(
    SetMetadata(OPEN_TO, { scope, hidden } satisfies Opening),
    ApiExtension('x-narrow-scope', scope),
    ...(hidden.length > 0 ? [UseInterceptors(new ReplyMasks())] : []),
  );

/** Marks a route that can return payloads, progress or results. The audit log counts its reads. */
export const ShowsPayloads = (): MethodDecorator =>
  applyDecorators(SetMetadata(SHOWS_PAYLOADS, true), ApiExtension('x-shows-payloads', true));
