import { deliveryRequests } from './delivery-requests.js';

/** The requests of `subscriptions` about queues. */
export const queueRequests = deliveryRequests('queues', 'queue');
