/** The warning about a topic's copied headers, for the log and for a notification. */
export function describeCopiedHeaders(found: {
  readonly topic: string;
  readonly readByTenants?: boolean;
}): string {
  const fault = `Records of topic ${found.topic} seem to have the CloudEvents headers of other events, as a stream processor copies them.`;
  const effect = found.readByTenants
    ? `Tenants may be getting each other's data. ${fault} Stop the processor until it sets fresh headers.`
    : `${fault} Receivers may drop them as duplicates. Let the processor set fresh headers, or set the topic's cloudEventsHeaders to "ignore".`;
  return `${effect} To dismiss this warning, set cloudEventsHeaders to "trust". See docs/kafka/stream-processors.md.`;
}
