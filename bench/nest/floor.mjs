/**
 * The smallest loop that runs many of Nest's handlers at once: it passes kafkajs's batches to Nest's
 * `handleMessage`. There are no jobs, no order and no commits.
 */

/** A batch's end waits while so many records are ahead of the handlers. */
const MOST_WAITING = 3_000;

/** A Nest strategy that always has its next records in memory. */
export function floorServer(ServerKafka, options, topic, concurrency = 1) {
  const batches = [];
  let [waiting, free, onRoom] = [0, concurrency, () => {}];

  async function work(server) {
    for (free -= 1; batches.length > 0;) {
      const { partition, messages } = batches[0];
      const message = messages[batches[0].at++];
      if (batches[0].at === messages.length) batches.shift();
      if ((waiting -= 1) === MOST_WAITING) onRoom();
      await server.handleMessage({ topic, partition, message });
    }
    free += 1;
  }

  return Object.assign(new ServerKafka(options), {
    getRouteFromPattern: (pattern) => pattern,
    async bindEvents(consumer) {
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      const eachBatch = async ({ batch: { partition, messages } }) => {
        batches.push({ partition, messages, at: 0 });
        waiting += messages.length;
        for (let left = free; left > 0; left -= 1) void work(this);
        if (waiting > MOST_WAITING) await new Promise((resolve) => (onRoom = resolve));
      };
      await consumer.run({ autoCommit: false, eachBatch });
    },
  });
}
