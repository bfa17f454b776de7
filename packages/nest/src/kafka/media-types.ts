/** Millrace's classes of media types: JSON, other text, and bytes. */

const JSON_TYPE = /^\s*(?:application\/json|text\/json|[^;]+\+json)\s*(?:;|$)/i;
const TEXT_TYPE =
  /^\s*(?:text\/[^;]+|[^;]+\+xml|application\/(?:xml|(?:x-)?yaml|javascript|graphql|x-www-form-urlencoded|x-ndjson))\s*(?:;|$)/i;

/** Whether data of this type is JSON. */
export const isJsonType = (type: string): boolean => JSON_TYPE.test(type);

/** Whether data of this type is JSON or other text. */
export const isTextType = (type: string): boolean => isJsonType(type) || TEXT_TYPE.test(type);
