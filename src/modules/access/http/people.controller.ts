import { Controller, Delete, Get, HttpCode, Param, Query } from '@nestjs/common';
import { ApiNoContentResponse, ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { byText, mapPage, readPage, type Page } from '#common/collections/paging.js';
import { PageQuery } from '#common/http/page-query.js';
import * as s from '#common/json/schema.js';
import { Explain, PathExamples } from '#common/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { CurrentPrincipal } from '#shared/auth/current-principal.decorator.js';
import type { Principal } from '#shared/auth/principal.js';
import { RequireScope } from '#shared/auth/require-scope.decorator.js';
import { PersonNotFound } from '../domain/access.errors.js';
import { PersonStore } from '../persistence/person.store.js';
import { personView, showPerson, type PersonView } from './sign-in.dto.js';

const example: PersonView = {
  id: 'person:5d41402abc4b2a76b9719d911017c592',
  name: 'ada@example.com',
  role: 'support',
  topics: null,
  signedInAt: sample.at,
  expiresAt: sample.later,
  lastUsedAt: sample.at,
};

/** The people who have signed in through the identity provider. */
@ApiTags('access')
@PathExamples({ id: example.id })
@Controller('people')
export class PeopleController {
  constructor(private readonly people: PersonStore) {}

  @Get()
  @RequireScope('admin')
  @Explain({
    summary: 'List who is signed in',
    description: 'Returns the people whose last session has not expired, sorted by id.',
    response: sample.page(example),
  })
  @ApiOkResponse({ schema: s.page(personView) })
  async list(@Query() query: PageQuery): Promise<Page<PersonView>> {
    const page = await readPage(query, byText('id'), (count, id) => this.people.list(count, id));
    return mapPage(page, showPerson);
  }

  @Delete(':id')
  @RequireScope('admin')
  @HttpCode(204)
  @Explain({
    summary: "End a person's sign-in",
    description:
      'Their sessions, streams and tokens end within a second. The provider decides whether they can sign in again.',
  })
  @ApiNoContentResponse()
  async end(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<void> {
    if (!(await this.people.remove(id, principal))) throw new PersonNotFound(id);
  }
}
