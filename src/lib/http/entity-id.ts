import { applyDecorators, Injectable, type PipeTransform } from '@nestjs/common';
import { Matches } from 'class-validator';

import { ENTITY_ID } from '#lib/entities/ids.js';
import * as s from '#lib/json/schema.js';
import { OptionalField } from './fields.js';
import { RequestInvalid } from './request-errors.js';

const RULE =
  'must have 1 to 64 characters from a-z, 0-9, ".", "_" and "-", and start with a letter or digit';

/** Validates a DTO field with an id that a user chooses. */
export const IsEntityId = (): PropertyDecorator =>
  Matches(ENTITY_ID, { message: `$property ${RULE}` });

/** The optional DTO field `name`: one line of text for people. */
export const EntityName = (description: string): PropertyDecorator =>
  applyDecorators(
    Matches(/^[^\p{Cc}\p{Cs}]+$/u, { message: '$property must be one line of text' }),
    OptionalField(s.nullable(s.string({ minLength: 1, maxLength: 128 }), description)),
  );

/** Validates the id of a new entity in the path: `@Param('id', EntityIdPipe)`. */
@Injectable()
export class EntityIdPipe implements PipeTransform<string, string> {
  /** @throws RequestInvalid */
  transform(id: string): string {
    if (ENTITY_ID.test(id)) return id;
    const message = `The id ${RULE}.`;
    throw new RequestInvalid(message, [{ path: 'id', message }]);
  }
}
