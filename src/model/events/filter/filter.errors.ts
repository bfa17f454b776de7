import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * The filter is not valid; `path` names the part.
 * @remedy Correct that part.
 */
export class FilterInvalid extends errorClass('FILTER.INVALID', 'invalid') {}

/**
 * A dialect is not one of `exact`, `prefix`, `suffix`, `all`, `any`, `not`, `data`, or `data` has
 * an unknown test.
 * @remedy Use one that the message lists.
 * @status 400
 */
export class FilterDialectUnknown extends FilterInvalid {
  override readonly code = 'FILTER.UNKNOWN_DIALECT';
}

/**
 * The filter is nested too deeply or has too many conditions or values.
 * @remedy Make it simpler, or use several subscriptions.
 * @status 400
 */
export class FilterTooLarge extends FilterInvalid {
  override readonly code = 'FILTER.TOO_LARGE';
}
