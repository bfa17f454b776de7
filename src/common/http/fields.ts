import { applyDecorators } from '@nestjs/common';
import { ApiProperty, ApiPropertyOptional, type ApiPropertyOptions } from '@nestjs/swagger';
import { Transform, Type } from 'class-transformer';
import {
  IsBoolean,
  IsIn,
  IsInt,
  IsObject,
  IsOptional,
  IsString,
  Max,
  MaxLength,
  Min,
  ValidateNested,
} from 'class-validator';

/**
 * Fields of bodies, queries and responses: each with its checks and its description in OpenAPI. The
 * checks are listed in the order in which a response reports their failures.
 */

/** An optional whole number. */
export const OptionalInteger = (
  docs: ApiPropertyOptions & { readonly minimum: number; readonly maximum: number },
): PropertyDecorator =>
  applyDecorators(
    Max(docs.maximum),
    Min(docs.minimum),
    IsInt(),
    IsOptional(),
    ApiPropertyOptional(docs),
  );

/** An optional text of limited length. */
export const OptionalText = (maxLength: number, docs: ApiPropertyOptions): PropertyDecorator =>
  applyDecorators(MaxLength(maxLength), IsString(), IsOptional(), ApiPropertyOptional(docs));

/** An optional `true` or `false` in a query. */
export const OptionalFlag = (description: string): PropertyDecorator =>
  applyDecorators(
    Transform(({ value }) => (value === 'true' || value === 'false' ? value === 'true' : value)),
    IsBoolean(),
    IsOptional(),
    ApiPropertyOptional({ type: Boolean, description }),
  );

/** The base of a class that describes a page of a list. */
export function pageViewOf<Item>(item: new (...args: never[]) => Item) {
  class PageView {
    @ApiProperty({ type: [item] })
    readonly data!: readonly Item[];

    @ApiProperty({ type: String, nullable: true })
    readonly nextCursor!: string | null;
  }
  return PageView;
}

/** An optional word from a list, or null. */
export const OptionalChoice = (
  words: readonly string[],
  docs: { readonly default?: string; readonly description?: string },
): PropertyDecorator =>
  applyDecorators(
    IsIn(words),
    IsOptional(),
    ApiPropertyOptional({ ...docs, enum: [...words], nullable: true }),
  );

/** An optional object with checked fields, or null. */
export const OptionalObject = (type: new () => object, description: string): PropertyDecorator =>
  applyDecorators(
    Type(() => type),
    ValidateNested(),
    IsObject(),
    IsOptional(),
    ApiPropertyOptional({ type, nullable: true, description }),
  );
