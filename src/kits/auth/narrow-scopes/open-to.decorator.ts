import { applyDecorators, SetMetadata, UseInterceptors } from '@nestjs/common';
import { ApiExtension } from '@nestjs/swagger';

import type { NarrowScope } from '#kafka/contracts/access.contracts.js';
import { OPEN_TO, SHOWS_PAYLOADS, type Opening } from '../auth.guard.js';
import type { Decision } from './masks.js';
import { ReplyMasks } from './response-masks.js';

export { pageOf, viewOf } from './hidden-parts.js';

/**
 * Opens a route or a public command to a narrow scope, beside those of its `@RequireScope`.
 * @param decision what the response may show without further scopes: see `viewOf` and `pageOf`
 */
export const OpenTo = (scope: NarrowScope, decision: Decision): MethodDecorator =>
  applyDecorators(
    SetMetadata(OPEN_TO, { scope, ...decision } satisfies Opening),
    ApiExtension('x-narrow-scope', scope),
    UseInterceptors(new ReplyMasks()),
  );

/** Marks a route that can return payloads, progress or results. The audit log counts its reads. */
export const ShowsPayloads = (): MethodDecorator =>
  applyDecorators(SetMetadata(SHOWS_PAYLOADS, true), ApiExtension('x-shows-payloads', true));
