import { Catch, Global, Module, type ArgumentsHost } from '@nestjs/common';
import { APP_FILTER } from '@nestjs/core';
import type { Observable } from 'rxjs';

import { principalOfCall } from '#kits/auth/current-principal.decorator.js';
import { ProblemFilter } from '#lib/http/problem.filter.js';
import { missingTopicOf } from '#model/events/topic.errors.js';
import { AdoptionOffers } from './adoption-offers.js';

/** Responds like its base class, and adds the offer to the 404 of a topic. */
@Catch()
class AdoptionFilter extends ProblemFilter {
  constructor(private readonly offers: AdoptionOffers) {
    super();
  }

  override catch(thrown: unknown, host: ArgumentsHost): void | Observable<never> {
    // oxlint-disable-next-line promise/valid-params -- it is no promise
    const respond = (shown: unknown) => super.catch(shown, host);
    if (host.getType() !== 'http' || missingTopicOf(thrown) === undefined) return respond(thrown);
    const caller = principalOfCall(host.switchToHttp().getRequest<object>());
    void this.offers.addTo(thrown, caller).then(respond);
  }
}

/** Offers topics for adoption in every process. Import it after CommonModule: the last filter wins. */
@Global()
@Module({
  providers: [AdoptionOffers, { provide: APP_FILTER, useClass: AdoptionFilter }],
  exports: [AdoptionOffers],
})
export class AdoptionModule {}
