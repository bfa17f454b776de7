/** The extensions that an event gains when a queue publishes it to its dead-letter topic. */

/** The id of the queue. */
export const DEAD_LETTER_SOURCE = 'deadlettersource';

/** How often that queue has delivered the message. Kafka's headers return it as text. */
export const DEAD_LETTER_DELIVERIES = 'deadletterdeliveries';
