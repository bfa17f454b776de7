/** The filters that customers can write and read: lists of event types. */
import { isJsonObject } from '#lib/json/json-object.js';
import type { FilterExpression } from '#model/subscriptions/subscription-state.js';

/** Whether a text is a pattern such as `order.*`, which matches the types that start with `order.`. */
const isPrefixPattern = (type: string): boolean => /^[^*]+[./:_-]\*$/.test(type);

/** The filter that passes these types and patterns; null: all. */
export function filterOfTypes(types: readonly string[] | null): FilterExpression | null {
  if (types === null) return null;
  const distinct = [...new Set(types)];
  const exact = distinct.filter((type) => !isPrefixPattern(type));
  const any = [
    ...(exact.length > 0 ? [{ exact: { type: exact } }] : []),
    ...distinct.filter(isPrefixPattern).map((type) => ({ prefix: { type: type.slice(0, -1) } })),
  ];
  return any.length === 1 ? any[0]! : { any };
}

/** The value of an object that has only this member. */
const onlyMember = (value: unknown, name: string): unknown =>
  isJsonObject(value) && Object.keys(value).length === 1 ? value[name] : undefined;

function typesOfCondition(condition: unknown): unknown {
  const prefix = onlyMember(onlyMember(condition, 'prefix'), 'type');
  if (typeof prefix === 'string' && isPrefixPattern(`${prefix}*`)) return `${prefix}*`;
  const exact = [onlyMember(onlyMember(condition, 'exact'), 'type')].flat();
  // In `exact`, a star is no wildcard, but a customer would read it as one.
  return exact.some((type) => typeof type === 'string' && isPrefixPattern(type))
    ? undefined
    : exact;
}

/** The types and patterns that a filter passes; undefined if it is no list of types. */
export function typesOfFilter(filter: FilterExpression): readonly string[] | undefined {
  const choices = onlyMember(filter, 'any') ?? [filter];
  if (!Array.isArray(choices)) return undefined;
  const types = choices.flatMap(typesOfCondition);
  return types.every((type) => typeof type === 'string') ? types : undefined;
}

/** The conditions of a filter that must all hold. */
function conditionsOf(filter: FilterExpression | null): FilterExpression[] {
  if (filter === null) return [];
  const all = onlyMember(filter, 'all') ?? filter;
  return Array.isArray(all) ? all.flatMap(conditionsOf) : [filter];
}

/** Divides an endpoint's filter into the customer's types (null: all) and the operator's conditions. */
export function splitFilter(filter: FilterExpression | null) {
  const conditions = conditionsOf(filter);
  const lists = conditions.filter(typesOfFilter);
  const fixed = conditions.filter((each) => !lists.includes(each));
  // Only the operator writes several lists. Inside `any`, no later edit takes one for the customer's.
  if (lists.length > 1) fixed.push({ any: [{ all: lists }] });
  return { types: lists.length === 1 ? typesOfFilter(lists[0]!)! : null, fixed };
}

/** Replaces the types in a filter with a result of `filterOfTypes`. All other conditions stay. */
export function withTypes(
  filter: FilterExpression | null,
  chosen: FilterExpression | null,
): FilterExpression | null {
  const all = [...conditionsOf(chosen), ...splitFilter(filter).fixed];
  return all.length > 1 ? { all } : (all[0] ?? null);
}

/** The wildcards of shells, then those of AMQP, MQTT, NATS and SQL, then regular expressions. */
const PATTERN = /\*|(?:^|[./])[#+>%](?:[./]|$)|^\^|\$$|\|/;

/** Whether a text was meant to match several types, but not in the form `order.*`. */
export const isUnsupportedPattern = (type: string): boolean =>
  !isPrefixPattern(type) && PATTERN.test(type);
