/** `@millrace/nest`: Millrace over REST. Nothing here may import Kafka's libraries. */
export { Millrace } from '@millrace/client';
