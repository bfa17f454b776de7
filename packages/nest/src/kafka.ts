/** `@millrace/nest/kafka`: Millrace over Nest's Kafka transport. */
export { MillraceError } from '@millrace/client';
