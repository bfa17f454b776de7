/** The filters that customers can write and read: lists of event types. */
import { isJsonObject } from '#common/json/json-object.js';
import type { FilterExpression } from '#kafka/contracts/subscriptions.contracts.js';

/** The filter that passes these types; null: all. */
export const filterOfTypes = (types: readonly string[] | null): FilterExpression | null =>
  types && { exact: { type: [...new Set(types)] } };

/** The value of an object that has only this member. */
const onlyMember = (value: unknown, name: string): unknown =>
  isJsonObject(value) && Object.keys(value).length === 1 ? value[name] : undefined;

/** The types that a filter passes; undefined if it is no list of types. */
export function typesOfFilter(filter: FilterExpression): readonly string[] | undefined {
  const choices = onlyMember(filter, 'any') ?? [filter];
  if (!Array.isArray(choices)) return undefined;
  const types = choices.flatMap((choice) => onlyMember(onlyMember(choice, 'exact'), 'type'));
  return types.every((type) => typeof type === 'string') ? types : undefined;
}

/** The wildcards of shells, then those of AMQP, MQTT, NATS and SQL, then regular expressions. */
const PATTERN = /\*|(?:^|[./])[#+>%](?:[./]|$)|^\^|\$$|\|/;

/** Whether a text was meant to match several types. As a type, it would match no event. */
export const isTypePattern = (type: string): boolean => PATTERN.test(type);
