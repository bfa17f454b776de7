/** The content type of a JSON response that is already text or bytes. */
export const JSON_BODY = 'application/json; charset=utf-8';
