/**
 * A view as JSON, with `event` as it was sent. Parsing would round numbers beyond 2^53.
 * @param event the text of a JSON object
 */
export const viewText = (view: object, event: Buffer): string =>
  `${JSON.stringify(view).slice(0, -1)},"event":${event.toString()}}`;
