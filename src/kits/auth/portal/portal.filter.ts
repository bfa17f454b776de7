import { Catch, type ArgumentsHost } from '@nestjs/common';
import type { Observable } from 'rxjs';

import { ProblemFilter } from '#lib/http/problem.filter.js';
import { visibleError } from '#lib/http/problem.js';
import { errorForCustomer } from './customer-errors.js';

/** Responds to the errors of the portal's routes. An internal error shows nothing anyway. */
@Catch()
export class PortalFilter extends ProblemFilter {
  override catch(error: unknown, host: ArgumentsHost): void | Observable<never> {
    const visible = visibleError(error);
    // oxlint-disable-next-line promise/valid-params -- it is no promise
    return super.catch(visible.kind === 'internal' ? error : errorForCustomer(visible), host);
  }
}
