import { randomUUID } from 'node:crypto';

import type { Infer } from '#lib/json/schema.js';
import type {
  eventDeliveriesSchema,
  waitAnswersSchema,
} from '#modules/activity/events/http/event-deliveries.dto.js';
import type { MillraceClient, Published } from './client.js';
import { untilPasses } from './until-passes.js';

type EventDeliveries = Infer<typeof eventDeliveriesSchema>;
type Place = Pick<Published, 'topic' | 'partition' | 'offset'>;

/** The path of an event's deliveries. */
export const deliveriesPath = ({ topic, partition, offset }: Place): string =>
  `/v1/topics/${topic}/events/${partition}/${offset}/deliveries`;

/** A page of an event's deliveries. `query` starts with `?`. */
export const deliveryOf = (
  millrace: MillraceClient,
  place: Place,
  query = '',
): Promise<EventDeliveries> => millrace.must<EventDeliveries>('GET', deliveriesPath(place) + query);

/** Waits until an event's deliveries in one subscription has these properties. */
export function reachesDeliveries(
  millrace: MillraceClient,
  place: Place,
  id: string,
  expected: object,
): Promise<EventDeliveries['data'][number]> {
  return untilPasses(async () => {
    const [delivery] = (await deliveryOf(millrace, place, `?subscription=${id}`)).data;
    expect(delivery).toMatchObject(expected);
    return delivery!;
  });
}

/** One request that waits for an event. Undefined: its time was over first. */
export async function waitOnce(
  millrace: MillraceClient,
  { topic, partition, offset }: Place,
  waitSeconds: number,
  subscriptions?: readonly string[],
) {
  const json = { waits: [{ id: randomUUID(), partition, offset }], waitSeconds, subscriptions };
  const path = `/v1/topics/${topic}/waits`;
  return (await millrace.must<Infer<typeof waitAnswersSchema>>('POST', path, { json })).data[0];
}
