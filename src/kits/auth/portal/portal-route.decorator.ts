import { applyDecorators, Header, SetMetadata, UseFilters } from '@nestjs/common';
import { ApiSecurity } from '@nestjs/swagger';

import { DeclareScope } from '#lib/http/route-access.js';
import { PORTAL_WRITES } from '../auth.guard.js';
import { PORTAL_SCOPE } from '../portal-tokens.js';
import { PortalFilter } from './portal.filter.js';

/**
 * Opens a route to portal tokens, and to no key. Its errors are worded for customers.
 * @param writes how many writes a request counts as, unless its method is GET
 */
export const PortalRoute = ({ writes = 1 } = {}): MethodDecorator =>
  applyDecorators(
    DeclareScope(PORTAL_SCOPE),
    SetMetadata(PORTAL_WRITES, writes),
    UseFilters(PortalFilter),
    Header('cache-control', 'no-store'),
    ApiSecurity('portal'),
  );
